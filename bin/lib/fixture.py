#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Freezes the files that a release writes, for ReleaseFixturesTest.

The release's own programs run a local cluster, a backup and an archive. The fixture contains their directories, and in expected.json what
that release has answered when it was asked for all of its data. A feature that the release lacks is left out, and named.
"""
import argparse
import gzip
import io
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import BinaryIO

ROOT = Path(__file__).resolve().parents[2]
FIXTURES = ROOT / "deploy/src/test/resources/releases"
# Nodes and events record where a backup went, so this name must be the same on every machine.
WORK = Path("/tmp/dunlin-fixture")
NODES = 6
WAIT_SECONDS = 300
FAR_MS = 4_000_000_000_000
LIBRARY = "#!lua name=fixture\nredis.register_function{function_name='answer', callback=function() return 42 end, flags={'no-writes'}}\n"

# The keys of the first prefix are in the base of an append-only file and of the archive. Those of the second are in their logs.
BASE, LOG = "{a}base:", "{b}log:"
BOTH = "{a}both"

# The fields of INFO and CLUSTER INFO that show the content of a node's smaller files.
STORED_FIELDS = re.compile(
    r"cluster_(id|name)|stored_configuration_version|durability_(mode|min_copies|strength|losses_accepted)"
    r"|set_aside_\d+|flush_last|backup_last_success_time"
)

# For each key: the command that a release must know, the writes, and reads that show the whole value. @ stands for the key.
VALUES: dict[str, tuple[str, list[str], list[str]]] = {
    "string": ("SET", ["SET @ value"], ["GET @"]),
    "number": ("SET", ["SET @ 12", "INCRBY @ 30"], ["GET @"]),
    "compressed": ("SET", ["SET @ " + "abc" * 100], ["GET @"]),
    "expiring": ("SET", [f"SET @ value PXAT {FAR_MS}"], ["GET @"]),
    "bitmap": ("SETBIT", ["SETBIT @ 0 1", "SETBIT @ 100 1"], ["BITCOUNT @", "GETBIT @ 0", "GETBIT @ 100", "STRLEN @"]),
    "hyperloglog": ("PFADD", ["PFADD @ a b c"], ["PFCOUNT @"]),
    "list": ("RPUSH", ["RPUSH @ a 1 b", "LPOP @"], ["LRANGE @ 0 -1"]),
    "large-list": ("RPUSH", ["RPUSH @ " + " ".join(letter * 3000 for letter in "abcd")], ["LRANGE @ 0 -1"]),
    "set": ("SADD", ["SADD @ a b"], ["SCARD @", "SMISMEMBER @ a b"]),
    "intset": ("SADD", ["SADD @ 1 70000"], ["SCARD @", "SMISMEMBER @ 1 70000"]),
    "large-set": ("SADD", ["SADD @ a " + "x" * 70], ["SCARD @", "SMISMEMBER @ a " + "x" * 70]),
    "hash": ("HSET", ["HSET @ a 1 b two"], ["HLEN @", "HMGET @ a b"]),
    "large-hash": ("HSET", ["HSET @ a 1 b " + "x" * 70], ["HLEN @", "HMGET @ a b"]),
    "field-ttls": (
        "HPEXPIREAT",
        ["HSET @ a 1 b 2", f"HPEXPIREAT @ {FAR_MS} FIELDS 1 a"],
        ["HLEN @", "HMGET @ a b", "HPEXPIRETIME @ FIELDS 2 a b"],
    ),
    "large-field-ttls": (
        "HPEXPIREAT",
        ["HSET @ a 1 b " + "x" * 70, f"HPEXPIREAT @ {FAR_MS} FIELDS 1 a"],
        ["HLEN @", "HMGET @ a b", "HPEXPIRETIME @ FIELDS 2 a b"],
    ),
    "zset": ("ZADD", ["ZADD @ 1.5 a -inf b"], ["ZRANGE @ 0 -1 WITHSCORES"]),
    "large-zset": ("ZADD", ["ZADD @ 1.5 a 2 " + "x" * 70], ["ZRANGE @ 0 -1 WITHSCORES"]),
    "geo": ("GEOADD", ["GEOADD @ 13.4 52.5 berlin"], ["ZCARD @", "GEOHASH @ berlin"]),
    "stream": (
        "XADD",
        ["XADD @ 1-1 a b", "XADD @ 2-1 a c", "XADD @ 3-1 d e", "XGROUP CREATE @ g 0", "XREADGROUP GROUP g c COUNT 2 STREAMS @ >", "XACK @ g 1-1"],
        ["XRANGE @ - +", "XINFO GROUPS @", "XPENDING @ g"],
    ),
    "trimmed-stream": ("XADD", ["XADD @ 1-1 a b", "XADD @ 2-1 a c", "XDEL @ 1-1"], ["XRANGE @ - +"]),
    "idempotent-stream": ("XNACK", ["XADD @ IDMP producer id * a b"], ["XRANGE @ - +"]),
    "nacked-stream": (
        "XNACK",
        ["XADD @ 1-1 a b", "XGROUP CREATE @ g 0", "XREADGROUP GROUP g c STREAMS @ >", "XNACK @ g FAIL IDS 1 1-1"],
        ["XRANGE @ - +", "XPENDING @ g - + 1"],
    ),
    "array": ("ARSET", ["ARSET @ 5 x", "ARSET @ 100000 7"], ["ARCOUNT @", "ARGET @ 5", "ARGET @ 100000"]),
    "vectors": (
        "VADD",
        ["VADD @ VALUES 2 1 2 a NOQUANT SETATTR {}", "VADD @ VALUES 2 4 0 b NOQUANT"],
        ["VCARD @", "VEMB @ a", "VEMB @ b", "VGETATTR @ a", "VSIM @ ELE a"],
    ),
    "bloom": ("BF.ADD", ["BF.RESERVE @ 0.01 20", "BF.MADD @ a b"], ["BF.CARD @", "BF.MEXISTS @ a b c"]),
    "cuckoo": ("CF.ADD", ["CF.RESERVE @ 20", "CF.ADD @ a", "CF.ADD @ a"], ["CF.COUNT @ a", "CF.COUNT @ b"]),
    "cms": ("CMS.INCRBY", ["CMS.INITBYDIM @ 10 2", "CMS.INCRBY @ a 3"], ["CMS.INFO @", "CMS.QUERY @ a b"]),
    "topk": ("TOPK.ADD", ["TOPK.RESERVE @ 2", "TOPK.ADD @ a a b"], ["TOPK.LIST @ WITHCOUNT"]),
    "tdigest": ("TDIGEST.ADD", ["TDIGEST.CREATE @", "TDIGEST.ADD @ 1 4 9"], ["TDIGEST.BYRANK @ 0 1 2 3"]),
    "json": (
        "JSON.SET",
        ['JSON.SET @ $ {"n":1,"list":[1.5,null,true],"o":{"s":"x"}}', "JSON.NUMINCRBY @ $.n 2", 'JSON.ARRAPPEND @ $.list "y"'],
        ["JSON.GET @"],
    ),
}


class ErrorReply(Exception):
    pass


def read_reply(stream: BinaryIO) -> str:
    """Returns the text that the tests' RespClient.ask gives for the same reply."""
    line = stream.readline().decode("latin-1").removesuffix("\r\n")
    match line[:1], line[1:]:
        case "", _:
            raise ConnectionError("the node has closed the connection")
        case "-", error:
            raise ErrorReply(error)
        case "$", "-1":
            return "(nil)"
        case "$", length:
            return stream.read(int(length) + 2)[:-2].decode("latin-1")
        case "*", count:
            return " ".join(read_reply(stream) for _ in range(int(count)))
    return line[1:]


def call(port: int, *words: str) -> str:
    """Runs a command, and follows MOVED."""
    request = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
    with socket.create_connection(("127.0.0.1", port), WAIT_SECONDS) as connection, connection.makefile("rb") as replies:
        connection.sendall(request.encode("latin-1"))
        try:
            return read_reply(replies)
        except ErrorReply as error:
            if str(error).startswith("MOVED"):
                return call(int(str(error).rpartition(":")[2]), *words)
            error.add_note(" ".join(words)[:200])
            raise


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"fixture: not within {WAIT_SECONDS} s: {what}")
        time.sleep(0.1)


class Cluster:
    """A local cluster of one release, in WORK."""

    def __init__(self, home: Path, control_port: int) -> None:
        self.home = home
        self.control_port = control_port
        self.ports = list(range(control_port + 1, control_port + 1 + NODES))
        self.environment = {name: value for name, value in os.environ.items() if name not in ("DUNLIN_CONTEXT", "DUNLIN_SERVER")} | {
            "DUNLIN_DIR": str(WORK / "cluster"),
            "DUNLIN_NODE": str(home / "dunlin-node"),
            "DUNLIN_NO_CACHE": "1",
            "DUNLIN_WARM_UP_MS": "0",
            "DUNLIN_JAVA_OPTS": "-XX:TieredStopAtLevel=1 -Duser.name=operator",
            "HOSTNAME": "fixture",
            "XDG_STATE_HOME": str(WORK / "state"),
        }
        self.verbs = set(re.findall(r"(?m)^ {2,4}([a-z][a-z-]+)", self.clusterctl("--help")))
        self.left_out: set[str] = set()

    def start(self, *words: object) -> subprocess.Popen[str]:
        command = [str(word) for word in (self.home / "clusterctl", *words)]
        print("clusterctl", *words, file=sys.stderr)
        return subprocess.Popen(command, cwd=WORK, env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)

    def clusterctl(self, *words: object) -> str:
        process = self.start(*words)
        output, _ = process.communicate()
        if process.returncode != 0:
            sys.exit(f"{output}fixture: clusterctl has exited with {process.returncode}")
        return output

    def has(self, feature: str) -> bool:
        """Takes a verb of clusterctl in lower case, or a command of the node in upper case."""
        found = feature in self.verbs if feature.islower() else self.ask(f"COMMAND INFO {feature}").startswith(feature.lower())
        if not found:
            self.left_out.add(feature)
        return found

    def ask(self, command: str) -> str:
        return call(self.ports[0], *command.split(" "))

    def info(self, port: int) -> dict[str, str]:
        text = call(port, "INFO", "everything") + call(port, "CLUSTER", "INFO")
        return dict(re.findall(r"(?m)^(\w+):(.*)\r$", text))

    def primaries(self) -> list[int]:
        return [port for port in self.ports if call(port, "ROLE").startswith("master")]

    def each(self, command: str, done: str) -> None:
        """Runs a command on one node after the other, and waits for the field of INFO that says that it is busy."""
        for port in self.ports:
            call(port, *command.split(" "))
            self.await_idle(port, done)

    def await_idle(self, port: int, fields: str) -> None:
        wait_until(f"{fields} is 0", lambda: all(value == "0" for name, value in self.info(port).items() if re.fullmatch(fields, name)))

    def await_replicas(self) -> None:
        def ready(port: int) -> bool:
            info = self.info(port)
            return info["role"] == "master" or (
                info["master_link_status"] == "up"
                and int(self.info(int(info["master_port"]))["master_repl_offset"]) <= int(self.info(port)["slave_repl_offset"])
            )

        for port in self.ports:
            wait_until(f"{port} is in sync", partial(ready, port))


def configure(cluster: Cluster) -> dict[str, str]:
    """Stores a setting, a user and a library. Returns the commands that show them, with their replies."""
    reads = []
    if cluster.has("config"):
        (WORK / "password").write_text("secret\n")
        (WORK / "library.lua").write_text(LIBRARY)
        cluster.clusterctl("config", "set", "maxmemory-policy=volatile-ttl", "--yes")
        cluster.clusterctl("user", "set", "app", "~app:* +@read", "--new-password-file", "password", "--yes")
        cluster.clusterctl("function", "set", "library.lua", "--yes")
        reads = ["CONFIG GET maxmemory-policy", "ACL DRYRUN app GET app:1", "AUTH app secret"]
    elif cluster.has("FCALL"):
        for port in cluster.primaries():
            call(port, "FUNCTION", "LOAD", LIBRARY)
    return {read: cluster.ask(read) for read in reads}


def write(cluster: Cluster, prefix: str) -> dict[str, list[str]]:
    """Writes a key of each type. Returns the reads of each key."""
    cluster.ask(f"RPUSH {BOTH} {prefix}")
    written = {BOTH: ["LRANGE @ 0 -1"]}
    for name, (needed, writes, reads) in VALUES.items():
        if cluster.has(needed):
            for command in writes:
                cluster.ask(command.replace("@", prefix + name))
            written[prefix + name] = reads
    return written


def read(cluster: Cluster, keys: dict[str, list[str]]) -> dict[str, dict[str, str]]:
    of_all = ["TYPE @", "PEXPIRETIME @"] + (["FCALL_RO answer 1 @"] if cluster.has("FCALL") else [])
    return {key: {read: cluster.ask(read.replace("@", key)) for read in reads + of_all} for key, reads in keys.items()}


@contextmanager
def archiving(cluster: Cluster) -> Iterator[None]:
    """Keeps the writes of its block in the log of an archive."""
    if not cluster.has("archive"):
        yield
        return

    def archived_ms() -> int:
        found = [re.search(r"archived=(\d+)", call(port, "CHANGEFEED", "STATE")) for port in cluster.primaries()]
        return min(int(each[1]) if each else 0 for each in found)

    with cluster.start("archive", "archive") as archiver:
        try:
            wait_until("the archive has a base", lambda: any((WORK / "archive").rglob("manifest.json")) and archived_ms() > 0)
            yield
            now_ms = time.time() * 1000
            wait_until("all writes are archived", lambda: archived_ms() > now_ms)
        finally:
            archiver.terminate()


def interrupt_a_workflow(cluster: Cluster) -> dict[str, str]:
    """Kills the control plane during a slow reshard of empty slots. Returns what the reshard must achieve."""
    target = max(cluster.primaries())

    def slots() -> list[str]:
        return re.findall(r"myself.* connected (.*)", call(target, "CLUSTER", "NODES"))

    before = slots()
    shown = cluster.clusterctl("reshard", "--to", f"127.0.0.1:{target}", "--slots", "0-15", "--slots-per-second", 1, "--detach", "--yes")
    wait_until("the reshard has begun", lambda: slots() != before)
    for process in json.loads((WORK / "cluster/cluster.json").read_text())["processes"]:
        if process["kind"] == "CONTROL_PLANE":
            os.kill(process["pid"], signal.SIGKILL)
    return {"id": re.findall(r"wf-\d+", shown)[0], "slots": "0-15", "to": call(target, "CLUSTER", "MYID")}


def fill(cluster: Cluster) -> dict[str, object]:
    """Runs a cluster through its life. Returns the content of expected.json."""
    options = ["--durability", "lossless"] if cluster.has("durability") else []
    options += ["--port-base", str(cluster.ports[0]), "--control-port", str(cluster.control_port), "--node-timeout", "15000"]
    cluster.clusterctl("up", "--in-process", "--shards", 3, "--replicas", 1, *options)
    rewriting = "aof_rewrite_(in_progress|scheduled)"
    cluster.each("CONFIG SET appendonly yes", rewriting)
    if cluster.has("name"):
        cluster.clusterctl("name", "fixture")
    cluster.clusterctl("failover", f"127.0.0.1:{cluster.ports[2]}", "--yes")
    for port in cluster.primaries():
        call(port, "FLUSHALL")
    configuration = configure(cluster)

    keys = write(cluster, BASE)
    cluster.await_replicas()
    cluster.each("BGREWRITEAOF", rewriting)
    with archiving(cluster):
        keys |= write(cluster, LOG)
    if cluster.has("backup"):
        cluster.clusterctl("backup", "backups")
    cluster.await_replicas()
    cluster.each("SAVE", "rdb_bgsave_in_progress")
    if cluster.has("SETASIDE"):
        for port in cluster.primaries():
            call(port, "SETASIDE", "SAVE", "fixture")
            cluster.await_idle(port, "set_aside_in_progress")
    values = read(cluster, keys)
    unfinished = interrupt_a_workflow(cluster)
    nodes = {
        call(port, "CLUSTER", "MYID"): {name: value for name, value in cluster.info(port).items() if STORED_FIELDS.fullmatch(name)}
        for port in cluster.ports
    }
    return {"keys": values, "configuration": configuration, "nodes": nodes, "unfinished": unfinished}


def pack(home: Path, target: Path) -> None:
    """Packs the directories without their logs, and checks that nothing names the directories of this machine."""
    state = WORK / "cluster/cluster.json"
    state.write_text(state.read_text().replace(str(home), "/opt/dunlin"))
    kept = [WORK / "expected.json", *(file for name in ("cluster", "backups", "archive") for file in sorted((WORK / name).rglob("*")))]
    files = [file for file in kept if file.is_file() and not re.search(r"\.log(\.\d+)?$", file.name)]
    for file in files:
        if any(os.fsencode(own) + b"/" in file.read_bytes() for own in (home, ROOT, Path.home())):
            sys.exit(f"fixture: {file} names a directory of this machine")
    target.parent.mkdir(exist_ok=True)
    # The JDK cannot read tar. The nodes' files resemble each other, so they are compressed together.
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for file in files:
            archive.write(file, file.relative_to(WORK))
    target.write_bytes(gzip.compress(packed.getvalue()))


def freeze(home: Path, control_port: int, target: Path) -> None:
    WORK.mkdir()
    cluster = Cluster(home, control_port)
    try:
        expected = fill(cluster)
    finally:
        cluster.clusterctl("down")
    (WORK / "expected.json").write_text(json.dumps(expected, indent=1))
    pack(home, target)
    shutil.rmtree(WORK)
    print(f"{target.relative_to(ROOT)}: {target.stat().st_size} bytes; the release lacks: {' '.join(sorted(cluster.left_out)) or 'nothing'}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bin/dev fixture", description=__doc__)
    parser.add_argument("commit", help="the release's commit, as docs/upgrade/upgrading.md names it")
    parser.add_argument("--built", type=Path, metavar="DIRECTORY", help="a copy of that commit; default: build one from the Git history")
    parser.add_argument("--port", type=int, default=7500, help="the control plane's port, which the six nodes' ports follow; default: %(default)s")
    options = parser.parse_args()
    target = FIXTURES / f"{options.commit}.zip.gz"
    if target.exists():
        parser.error(f"{target} exists, and a fixture is never replaced")
    if WORK.exists():
        parser.error(f"{WORK} has the files of a run that has failed or is still running; delete it")
    if options.built:
        freeze(options.built.resolve(), options.port, target)
        return
    with tempfile.TemporaryDirectory() as home:
        sources = subprocess.run(["git", "-C", ROOT, "archive", options.commit], stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(["tar", "-x", "-C", home], input=sources, check=True)
        # The launchers build the copy, which has no Git history that would name its commit.
        os.environ["DUNLIN_COMMIT"] = options.commit
        freeze(Path(home).resolve(), options.port, target)


if __name__ == "__main__":
    main()
