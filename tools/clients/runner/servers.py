# SPDX-License-Identifier: Apache-2.0
"""The servers that the programs use: one node, and a cluster that can be changed. DUNLIN_NODE names another program to run as a node."""

import itertools
import json
import os
import shutil
import signal
import socket
import subprocess
import time

from install import SOURCES, TARGET

ROOT = SOURCES.parents[1]
# The first start after a change of the sources builds the node.
START_SECONDS = 900
# What `clusterctl up` starts: three primaries and a replica of each.
NODES = 6
# Far more than a replica needs to notice that its primary is gone, and to be elected.
TAKEOVER_SECONDS = 60
# For so long a program may take to go on without the killed node after that. Most need a second, but a queue may have to wait for the end
# of a job's lock, which is 30 s in BullMQ.
PATIENCE_SECONDS = 45
WAITS = "the program waits until the killed node is back"
# There while a cluster changes. A program works on until it is gone, and touches it in each round.
CHANGES = TARGET / "changes"


def ask(port, command):
    """Sends a command whose reply is one line, and returns that line."""
    with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
        connection.sendall(command.encode() + b"\r\n")
        return connection.makefile().readline().strip()


class OneNode:
    def __init__(self, port):
        self.port = port
        self.folder = TARGET / "node"

    def __enter__(self):
        if self.answers():
            raise SystemExit(f"bin/dev clients: port {self.port} is in use; choose another with --port")
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        program = os.environ.get("DUNLIN_NODE", ROOT / "dunlin-node")
        with open(self.folder / "log", "w") as log:
            self.process = subprocess.Popen([program, "--port", str(self.port), "--dir", self.folder, "--save", ""], stdout=log, stderr=log)
        deadline = time.monotonic() + START_SECONDS
        while not self.answers():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.__exit__()
                raise SystemExit(f"bin/dev clients: the node does not start; see {self.folder / 'log'}")
            time.sleep(0.05)
        return self

    def answers(self):
        try:
            return ask(self.port, "PING") == "+PONG"
        except OSError:
            return False

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()

    def clear(self):
        ask(self.port, "FLUSHALL")

    def require_tls(self):
        """Turns the port into one with mutual TLS. Returns a file with the certificate and the key that both sides use."""
        pem = self.folder / "tls.pem"
        request = "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=clients -addext subjectAltName=IP:127.0.0.1 -keyout -"
        pem.write_bytes(subprocess.run(request.split(), check=True, capture_output=True).stdout)
        reply = ask(self.port, f"CONFIG SET port 0 tls-port {self.port} tls-cert-file {pem.name} tls-key-file {pem.name} tls-ca-cert-file {pem.name}")
        if reply != "+OK":
            raise SystemExit(f"bin/dev clients: {reply}")
        return pem


class Cluster:
    def __init__(self, port):
        self.port = port
        self.folder = TARGET / "cluster"

    def __enter__(self):
        self.scratch("up", self.folder, str(self.port))
        return self

    def __exit__(self, *_):
        self.scratch("down", self.folder)

    def scratch(self, *arguments):
        done = subprocess.run([ROOT / "bin/lib/scratch-cluster", *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode:
            raise SystemExit(f"bin/dev clients: {done.stdout}")

    def control(self, *arguments):
        # Restarted nodes get the short warm-up that scratch-cluster gives new ones.
        environment = {"DUNLIN_WARM_UP_MS": "1800", **os.environ}
        done = subprocess.run([ROOT / "clusterctl", *arguments, "--dir", self.folder], env=environment, capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(f"clusterctl {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def owner(self, key, port=None):
        """The address of the node that serves a key, which any other node names in its redirection. None if the cluster is down."""
        port = port or self.port
        reply = ask(port, f"EXISTS {key}")
        if reply.startswith("-MOVED"):
            return reply.split()[2]
        return f"127.0.0.1:{port}" if reply.startswith(":") else None

    def clear(self):
        # Replicas refuse; they follow their primaries.
        for port in range(self.port, self.port + NODES):
            ask(port, "FLUSHALL")

    def change(self, key):
        """Lets a replica take over the shard that has this key, then gives the key's slot to another shard."""
        slot = ask(self.port, f"CLUSTER KEYSLOT {key}").removeprefix(":")
        owner = self.owner(key)
        other = next(node for node in map(self.owner, itertools.count()) if node != owner)
        self.control("failover", owner, "--yes")
        self.control("reshard", "--to", other, "--slots", slot, "--yes")

    def crash(self, key):
        """Kills the primary that has this key. When its replica has taken over, starts the killed node again, which then is a replica."""
        owner = self.owner(key)
        processes = json.loads((self.folder / "cluster.json").read_text())["processes"]
        killed = next(process for process in processes if owner == f"127.0.0.1:{process['port']}")
        os.kill(killed["pid"], signal.SIGKILL)
        witness = next(port for port in range(self.port, self.port + NODES) if port != killed["port"])
        deadline = time.monotonic() + TAKEOVER_SECONDS
        while self.owner(key, witness) in (owner, None):
            if time.monotonic() > deadline:
                raise RuntimeError(f"no replica has taken over from {owner} after {TAKEOVER_SECONDS} s")
            time.sleep(0.05)
        taken_over = time.time()
        while CHANGES.stat().st_mtime < taken_over and time.time() < taken_over + PATIENCE_SECONDS:
            time.sleep(0.05)
        goes_on = CHANGES.stat().st_mtime > taken_over
        self.control("up")
        if not goes_on:
            raise RuntimeError(WAITS)
