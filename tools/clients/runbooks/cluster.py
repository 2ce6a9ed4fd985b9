# SPDX-License-Identifier: Apache-2.0
"""The reader's cluster, at the addresses that the pages print, and the data that it must have in the end."""

import subprocess
from pathlib import Path
from typing import Any

import redis
from redis.cluster import RedisCluster
from redis.crc import key_slot

from runbook import wait_for

PORT = 6379
DIRECTIVES = ("cluster-enabled yes", "cluster-node-timeout 5000", "appendonly yes", "protected-mode no")
# The slots of node 1, on which most scenarios cause their fault.
FIRST_SHARD = range(5461)


def run(*command: str) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        raise SystemExit(f"{' '.join(command)} has exited with {done.returncode}:\n{done.stdout}")
    return done.stdout


def spawn(log: str, *command: str) -> subprocess.Popen[bytes]:
    with open(log, "a") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)


def in_first_shard(key: str) -> bool:
    return key_slot(key.encode()) in FIRST_SHARD


class Node:
    def __init__(self, host: str, directives: tuple[str, ...]) -> None:
        self.host = host
        self.address = f"{host}:{PORT}"
        self.dir = Path(host).absolute()
        self.dir.mkdir(exist_ok=True)
        # The address is on the loopback device of the scenario's own network.
        run("ip", "address", "add", f"{host}/32", "dev", "lo")
        lines = (f"bind {host}", f"bind-source-addr {host}", f"cluster-announce-ip {host}", f'dir "{self.dir}"', *DIRECTIVES, *directives)
        Path(f"{host}.conf").write_text("\n".join(lines) + "\n")
        self.start()

    def start(self) -> None:
        self.process = spawn(f"{self.host}.log", "dunlin-node", f"{self.host}.conf")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def log(self) -> str:
        return Path(f"{self.host}.log").read_text()

    def reply(self, *command: str) -> str:
        """The reply or the error, as a reader sees it."""
        return run("redis-cli", "-h", self.host, *command).strip()

    def info(self, field: str) -> Any:
        try:
            with redis.Redis(self.host, PORT) as client:
                return client.execute_command("INFO").get(field)
        except redis.ConnectionError:
            return None

    def serves(self) -> bool:
        return "cluster_state:ok" in self.reply("CLUSTER", "INFO")

    def await_start(self) -> None:
        wait_for(f"{self.address} answers", lambda: self.info("loading") == 0)


class Cluster:
    """Three shards, whose primaries are the nodes 1 to 3. `data` is what was written, and has not been given up. `zones` has a letter for each node."""

    def __init__(
        self, *directives: str, replicas: int = 1, lossless: bool | None = None, name: str = "shop", network: str = "10.0.0", zones: str = ""
    ) -> None:
        self.name, self.network, self.directives, self.zones = name, network, directives, zones
        self.nodes: dict[int, Node] = {}
        self.data: dict[str, str] = {}
        addresses = [node.address for node in self.start(*range(1, 4 + 3 * replicas))]
        self.seeds = ",".join(addresses)
        mode = [] if lossless is None else ["--durability", "lossless" if lossless else "async"]
        run("clusterctl", "create", *addresses, "--replicas", str(replicas), "--name", name, *mode, "--yes")
        run("clusterctl", "context", "set", name, "--seed", self.seeds, "--replace")

    def __getitem__(self, number: int) -> Node:
        return self.nodes[number]

    def ctl(self, *arguments: str) -> str:
        return run("clusterctl", "--context", self.name, *arguments)

    def start(self, *numbers: int) -> list[Node]:
        """Starts new, empty nodes, or stopped ones with their files."""
        for number in numbers:
            if number in self.nodes:
                self[number].start()
            else:
                zone = (f"availability-zone {self.zones[number - 1]}",) if self.zones else ()
                self.nodes[number] = Node(f"{self.network}.{number}", self.directives + zone)
        for number in numbers:
            self[number].await_start()
        return [self[number] for number in numbers]

    def kill(self, *numbers: int) -> None:
        # All get the signal before any is waited for, so that none takes over from another.
        for number in numbers:
            self[number].process.kill()
        for number in numbers:
            self[number].kill()

    def running(self) -> list[Node]:
        return [node for node in self.nodes.values() if node.process.poll() is None]

    def replica_of(self, primary: int) -> int:
        return next(number for number, node in self.nodes.items() if node.info("master_host") == self[primary].host)

    def start_control_plane(self) -> None:
        spawn("controlplane.log", "dunlin-controlplane", "--data-dir", "controlplane", "--seeds", self.seeds)
        context = ["clusterctl", "context", "set", self.name, "--seed", self.seeds, "--server", "127.0.0.1:7000"]
        wait_for("the control plane answers", lambda: subprocess.run(context, capture_output=True).returncode == 0)

    def start_archiver(self) -> None:
        spawn("archive.log", "clusterctl", "archive", "/srv/archive", "--context", self.name)
        wait_for("the first base backup", lambda: "made the base backup" in Path("archive.log").read_text())

    def await_archive(self, key: str) -> None:
        wait_for(f"{key} is archived", lambda: key in run("clusterctl", "history", "/srv/archive", "--key", key))

    def client(self) -> Any:
        wait_for("a node serves", lambda: any(node.serves() for node in self.running()))
        return RedisCluster(next(node.host for node in self.running() if node.serves()), PORT, decode_responses=True)

    def write(self, prefix: str, count: int = 3000, size: int = 100) -> dict[str, str]:
        """Writes new keys, and waits until the replicas have them."""
        batch = {f"{prefix}:{number}": f"{number:0{size}}" for number in range(count)}
        pipeline = self.client().pipeline()
        for key, value in batch.items():
            pipeline.set(key, value)
        pipeline.execute()
        self.data |= batch
        self.await_replicas()
        return batch

    def await_replicas(self) -> None:
        offsets = {node.host: node.info("master_repl_offset") for node in self.running()}

        def caught_up(node: Node) -> bool:
            if node.info("role") == "master":
                return True
            return bool(node.info("master_link_status") == "up" and node.info("slave_repl_offset") >= offsets[node.info("master_host")])

        wait_for("the replicas have all writes", lambda: all(map(caught_up, self.running())))

    def give_up(self, keys: list[str]) -> None:
        for key in keys:
            del self.data[key]

    def read(self) -> dict[str, str]:
        client = self.client()
        keys = list(client.scan_iter(count=10_000))
        pipeline = client.pipeline()
        for key in keys:
            pipeline.get(key)
        return dict(zip(keys, pipeline.execute(), strict=True))

    def read_back(self) -> None:
        """The cluster must have exactly the expected keys and values, and accept writes in every shard."""
        found = self.read()
        if found != self.data:
            wrong = sorted(key for key in found.keys() | self.data.keys() if found.get(key) != self.data.get(key))
            raise SystemExit(f"expected {len(self.data)} keys and found {len(found)}; {len(wrong)} differ, such as {wrong[:5]}")
        client = self.client()
        for key in (f"probe:{number}" for number in range(20)):
            client.set(key, "")
            client.delete(key)
