# SPDX-License-Identifier: Apache-2.0
"""Three machines with a primary and two replicas: Dunlin nodes, or Redis with a Sentinel on each. Needs a network namespace of its own."""

import itertools
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from install import ROOT, TARGET
from one_shard import wait_until

HOSTS = ("127.0.0.11", "127.0.0.12", "127.0.0.13")
PORT, SENTINEL_PORT = 6379, 26379
# The node timeout, and Sentinel's down-after-milliseconds.
TIMEOUT_SECONDS = 5


def ask(host: str, *command: object, port: int = PORT) -> str:
    words = ["redis-cli", "-h", host, "-p", str(port), *map(str, command)]
    return subprocess.run(words, capture_output=True, text=True, check=False, timeout=60).stdout


def prepare_network() -> None:
    """Lets rules come before the table of local addresses, so that they can cut a link between two of them."""
    for command in ("link set lo up", "rule add pref 100 lookup local", "rule del pref 0"):
        subprocess.run(["ip", *command.split()], check=True)


def set_link(one: str, other: str, *, up: bool) -> None:
    for source, destination in itertools.permutations((one, other)):
        subprocess.run(["ip", "rule", "del" if up else "add", "pref", "10", "from", source, "to", destination, "blackhole"], check=True)


class Setup:
    def __init__(self, name: str) -> None:
        self.name = name
        self.folder = TARGET / "sentinels" / name
        self.processes: dict[str, list[subprocess.Popen[bytes]]] = {}

    def programs(self, host: str) -> list[Sequence[object]]:
        raise NotImplementedError

    def form(self) -> None:
        raise NotImplementedError

    def __enter__(self) -> Setup:
        shutil.rmtree(self.folder, ignore_errors=True)
        for host in HOSTS:
            (self.folder / host).mkdir(parents=True)
            self.start(host)
        wait_until("the servers answer", lambda: all("PONG" in ask(host, "PING") for host in HOSTS))
        self.form()
        self.await_healthy()
        return self

    def __exit__(self, *_: object) -> None:
        for host in HOSTS:
            self.kill(host)

    def configuration(self, host: str, name: str, *lines: str) -> Path:
        """Servers rewrite their files, so a restart keeps them."""
        file = self.folder / host / name
        if not file.exists():
            file.write_text("\n".join([f"bind {host}", f"bind-source-addr {host}", "protected-mode no", *lines, ""]))
        return file

    def start(self, host: str) -> None:
        with open(self.folder / host / "log", "a") as log:
            self.processes[host] = [
                subprocess.Popen(list(map(str, words)), cwd=self.folder / host, stdout=log, stderr=log) for words in self.programs(host)
            ]

    def kill(self, host: str) -> None:
        for process in self.processes.pop(host, []):
            process.kill()
            process.wait()

    def primary(self) -> str | None:
        return next((host for host in HOSTS if ask(host, "ROLE").startswith("master")), None)

    def await_healthy(self) -> None:
        def healthy() -> bool:
            views = [ask(host, "SENTINEL", "REPLICAS", "mymaster", port=SENTINEL_PORT) for host in HOSTS]
            known = all("sentinels=3" in ask(host, "INFO", port=SENTINEL_PORT) for host in HOSTS)
            return known and all(view.count("\nflags\nslave\n") == view.count("\nmaster-link-status\nok\n") == 2 for view in views)

        wait_until("every Sentinel lists two replicas in sync", healthy)


class Dunlin(Setup):
    def __init__(self) -> None:
        super().__init__("dunlin")

    def programs(self, host: str) -> list[Sequence[object]]:
        cluster = ("cluster-enabled yes", "cluster-voters all", f"cluster-node-timeout {TIMEOUT_SECONDS * 1000}", f"cluster-announce-ip {host}")
        ports = (f"port {PORT}", f"primary-port {PORT + 1}", f"replica-port {PORT + 2}", f"sentinel-port {SENTINEL_PORT}")
        return [[ROOT / "dunlin-node", self.configuration(host, "redis.conf", *cluster, *ports)]]

    def form(self) -> None:
        first, *others = HOSTS
        ask(first, "CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        name = ask(first, "CLUSTER", "MYID").strip()
        for host in others:
            ask(first, "CLUSTER", "MEET", host, PORT)
        wait_until("the replicas join", lambda: all(ask(host, "CLUSTER", "REPLICATE", name).startswith("OK") for host in others))


class Redis(Setup):
    def __init__(self, program: Path) -> None:
        super().__init__("redis")
        self.program = program

    def programs(self, host: str) -> list[Sequence[object]]:
        role = [] if host == HOSTS[0] else [f"replicaof {HOSTS[0]} {PORT}"]
        sentinel = (
            f"sentinel monitor mymaster {HOSTS[0]} {PORT} 2",
            f"sentinel down-after-milliseconds mymaster {TIMEOUT_SECONDS * 1000}",
            f"sentinel failover-timeout mymaster {TIMEOUT_SECONDS * 2000}",
            f"sentinel announce-ip {host}",
        )
        return [
            [self.program, self.configuration(host, "redis.conf", "repl-diskless-sync-delay 0", *role)],
            [self.program, self.configuration(host, "sentinel.conf", *sentinel), "--sentinel"],
        ]

    def form(self) -> None:
        """The files say it all."""
