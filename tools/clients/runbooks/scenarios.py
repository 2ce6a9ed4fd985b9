# SPDX-License-Identifier: Apache-2.0
"""Each scenario causes the fault of a runbook, and follows the page. What the page describes only in words, such as starting a node, is done here."""

import re
import shutil
from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

from cluster import Cluster, Node, in_first_shard, run, spawn
from runbook import Runbook, find, wait_for

UNHEALTHY = 5
# A key of the first shard.
PROBE = "{b}probe"


def node_lost(book: Runbook, lossless: bool) -> None:
    cluster = Cluster(lossless=lossless)
    cluster.write("order")
    replica = cluster[cluster.replica_of(1)]
    cluster.kill(1)
    wait_for("the failover", lambda: replica.info("role") == "master")
    book.watch("check", "NODE_UNREACHABLE", "SHARD_WITHOUT_REPLICA", status=UNHEALTHY)
    cluster.write("later")
    cluster.start(7)
    book.paste("replace")
    book.watch("verify", "EQUAL")
    cluster.read_back()


def node_emptied(book: Runbook) -> None:
    cluster = Cluster(replicas=0)
    cluster.write("order")
    cluster.ctl("backup", "/srv/backups")
    cluster.kill(1)
    shutil.rmtree(cluster[1].dir / "appendonlydir")
    cluster.start(1)
    wait_for("the node serves", cluster[1].serves)
    # A key that is in the backup too keeps the finding open.
    rewritten = next(filter(in_first_shard, cluster.data))
    cluster.data[rewritten] = "newer"
    cluster.client().set(rewritten, "newer")
    advice = book.watch("check", "DATA_LOST", "--slots 0-5460 --only-missing", status=UNHEALTHY)
    book.set(BACKUP=find(r"clusterctl restore (\S+)", advice))
    book.paste("refill")
    book.watch("check", "DATA_LOST", status=UNHEALTHY)
    book.paste("accept")
    book.watch("check")
    cluster.read_back()


def zone_lost(book: Runbook) -> None:
    cluster = Cluster(zones="abcabcbc")
    cluster.write("order")
    replica = cluster[cluster.replica_of(1)]
    cluster.kill(1, 4)
    wait_for("the failover", lambda: replica.info("role") == "master")
    book.watch("check", "NODE_UNREACHABLE", "SHARD_WITHOUT_REPLICA", status=UNHEALTHY)
    cluster.write("later", 300)
    book.paste("backup")
    cluster.start(7, 8)
    book.paste("add")
    book.paste("status")
    # With the two temporary replicas, the cluster survives one more failure at a time.
    for failed, returned in ((7, 1), (8, 4)):
        cluster.kill(failed)
        wait_for("the failure is agreed", lambda: replica.reply("CLUSTER", "NODES").count(",fail ") == 3)
        cluster.write(f"without-{failed}", 300)
        cluster.start(returned)
        wait_for("the node has rejoined", lambda: all(node.info("role") == "slave" for node in cluster.running() if node in (cluster[1], cluster[4])))
        cluster.await_replicas()
    book.paste("fail-back")
    book.paste("remove")
    book.watch("verify", "EQUAL")
    cluster.read_back()


def lose_first_shard(book: Runbook, cluster: Cluster) -> None:
    cluster.kill(1, cluster.replica_of(1))
    wait_for("the outage", lambda: not cluster[2].serves())
    book.expect(cluster[2].reply("GET", "{c}"), "CLUSTERDOWN")
    book.watch("check", "SHARD_LOST", status=UNHEALTHY)
    book.paste("partial")
    cluster.start(7, 8)


def shard_lost(book: Runbook) -> None:
    cluster = Cluster("appendfsync always", lossless=False)
    cluster.write("order")
    cluster.ctl("backup", "/srv/backups")
    later = cluster.write("later", 300)
    lose_first_shard(book, cluster)
    book.set(PLACE="/srv/backups")
    book.watch("preview")
    book.paste("recover")
    book.paste("replica")
    book.watch("verify", "LOST_NODE_MISSING")
    cluster.give_up(list(filter(in_first_shard, later)))
    cluster.read_back()
    cluster.start(1)
    book.watch("check", "LOST_NODE_RETURNED")
    book.paste("merge")
    cluster.kill(1)
    cluster.data |= later
    cluster.read_back()


def shard_lost_with_archive(book: Runbook) -> None:
    cluster = Cluster(lossless=True)
    cluster.start_control_plane()
    cluster.write("order")
    cluster.start_archiver()
    cluster.await_archive(list(filter(in_first_shard, cluster.write("later", 300)))[-1])
    lose_first_shard(book, cluster)
    book.set(PLACE="/srv/archive")
    book.watch("preview")
    book.paste("recover")
    book.paste("replica")
    book.watch("verify")
    book.expect(cluster.ctl("events"), "loss-accepted", "that has the writes up to")
    cluster.read_back()


def shard_lost_without_backup(book: Runbook) -> None:
    cluster = Cluster()
    cluster.write("order")
    lose_first_shard(book, cluster)
    book.paste("empty")
    book.paste("replica")
    book.watch("verify")
    cluster.give_up(list(filter(in_first_shard, cluster.data)))
    cluster.read_back()


def majority_lost(book: Runbook, lossless: bool) -> None:
    cluster = Cluster(lossless=lossless)
    cluster.write("order")
    cluster.kill(1, 2, 3)
    wait_for("the outage", lambda: not cluster[4].serves())
    book.expect(cluster[4].reply("GET", PROBE), "CLUSTERDOWN")
    book.watch("check", "MAJORITY_LOST", status=UNHEALTHY)
    book.watch("preview")
    book.paste("recover")
    cluster.start(7, 8, 9)
    book.paste("replicas")
    book.watch("verify", "EQUAL", "LOST_NODE_MISSING")
    cluster.read_back()


def replicas_lost(book: Runbook) -> None:
    cluster = Cluster(lossless=False)
    cluster.write("order")
    cluster.kill(4, 5, 6)
    book.watch("check", "MAJORITY_LOST", "cluster-voters=primaries", status=UNHEALTHY)
    book.paste("voters")
    wait_for("the primaries serve", lambda: all(node.serves() for node in cluster.running()))
    cluster.read_back()


def shard_stopped(book: Runbook) -> None:
    cluster = Cluster()
    cluster.ctl("durability", "lossless", "--strength", "memory", "--yes")
    cluster.write("order")
    shard = (1, cluster.replica_of(1))
    # The operating system keeps what the nodes have written, so only their proof is lost.
    cluster.kill(*shard)
    cluster.start(*shard)
    book.watch("check", "SHARD_STOPPED", "clusterctl recover", status=UNHEALTHY)
    book.watch("preview")
    book.paste("recover")
    book.watch("verify", "EQUAL")
    cluster.read_back()


def region_lost(book: Runbook) -> None:
    directives = ("standby-require-role yes", "standby-remote-demotion no", "appendfsync always")
    east = Cluster(*directives, replicas=0, name="east")
    west = Cluster(*directives, replicas=0, name="west", network="10.0.1")
    east_agent = ("east.log", "clusterctl", "standby", "follow", "--context", "east", "--from-context", "west", "--active")
    west_agent = ("west.log", "clusterctl", "standby", "follow", "--context", "west", "--from-context", "east")
    agents = [spawn(*east_agent), spawn(*west_agent)]
    wait_for("the standby follows", lambda: "following: lag" in Path("west.log").read_text())
    west.data = east.write("order")
    wait_for("the standby has all keys", lambda: west.read() == west.data)
    for agent in agents:
        agent.kill()
        agent.wait()
    east.client().set("order:last", "not replicated")
    east.kill(1, 2, 3)
    spawn(*west_agent)
    book.expect(west[1].reply("SET", PROBE, ""), "READONLY")
    book.paste("status", "This cluster is the standby")
    book.paste("promote")
    book.paste("status", "This cluster is active")
    west.read_back()
    west.write("later")
    east.start(1, 2, 3)
    spawn(*east_agent)
    wait_for("the east is demoted", lambda: "READONLY" in east[1].reply("DEL", PROBE))
    book.paste("rejoin")
    if "order:last" not in book.paste("unshipped"):
        raise SystemExit("unshipped.aof does not contain the write that the west never received")
    book.watch("verify", "This cluster is the standby", "EQUAL")
    if east.read() != west.data:
        raise SystemExit("the new standby does not have the data of the west")


def flush(cluster: Cluster) -> None:
    cluster.ctl("call", "--yes", "--primaries", "FLUSHALL")
    if cluster.read():
        raise SystemExit("FLUSHALL has left keys")


def write_after_flush(cluster: Cluster) -> None:
    """Writes new keys, and one of the old ones again."""
    cluster.write("new", 30)
    cluster.write("order", 1, size=5)


def flushall_with_archive(book: Runbook, lossless: bool, roll_back: bool) -> None:
    cluster = Cluster(lossless=lossless)
    cluster.start_control_plane()
    cluster.write("order")
    cluster.start_archiver()
    cluster.await_archive(list(cluster.write("later", 300))[-1])
    before = dict(cluster.data)
    flush(cluster)
    write_after_flush(cluster)
    book.watch("events", "FLUSHALL")
    cluster.await_archive("new:29")
    advice = book.watch("history", "To undo all matching writes")
    book.set(BEFORE=find(r"--to-time (\S+)", advice), UNTIL=find(r"--undo-until (\S+)", advice))
    book.paste("roll-back" if roll_back else "undo")
    if roll_back:
        cluster.data = before
    book.watch("verify")
    cluster.read_back()


def flushall_with_aof(book: Runbook, lossless: bool) -> None:
    cluster = Cluster(lossless=lossless)
    cluster.write("order")
    # The keys of one shard are then in the base file.
    cluster[1].reply("BGREWRITEAOF")
    wait_for("the rewrite", lambda: not cluster[1].info("aof_rewrite_in_progress") and not cluster[1].info("aof_rewrite_scheduled"))
    cluster.write("later", 300)
    flush(cluster)
    write_after_flush(cluster)
    book.paste("stop-rewrites")
    for number in (1, 2, 3):
        shutil.rmtree("rescue", ignore_errors=True)
        book.set(DIR=cluster[number].dir)
        file, offset, _ = book.paste("copy").splitlines()[0].split(":")
        book.set(FILE=file, OFFSET=offset)
        book.paste("cut")
        book.paste("merge")
    book.watch("verify")
    book.paste("resume")
    cluster.read_back()


def flushall_with_backup(book: Runbook) -> None:
    cluster = Cluster("appendonly no", replicas=0)
    cluster.write("order")
    cluster.ctl("backup", "/srv/backups")
    cluster.give_up(list(cluster.write("later", 300)))
    flush(cluster)
    write_after_flush(cluster)
    cluster.ctl("backup", "/srv/backups")
    book.paste("stop-rewrites")
    book.set(BACKUP="/srv/backups/" + min(re.findall(r"\d{8}T[\d.]+Z", book.paste("list"))))
    book.paste("restore")
    book.watch("verify")
    cluster.read_back()


def deleted_keys(book: Runbook) -> None:
    """Undoes the same mistake from each of the three sources."""
    cluster = Cluster(replicas=0)
    backed_up = cluster.write("order") | cluster.write("session", 30)
    cluster.ctl("backup", "/srv/backups")
    cluster.start_archiver()
    client = cluster.client()
    cluster.data |= {"order:100": "changed since the backup", "order:3000": "created since the backup"}
    client.mset_nonatomic({key: cluster.data[key] for key in ("order:100", "order:3000")})
    client.delete("order:7", "session:1")
    cluster.give_up(["order:7", "session:1", "order:8", "session:2"])
    mistake = [f"order:{number}" for number in (*range(100, 150), 3000)]
    cluster.await_archive("session:1")
    book.set(SINCE=datetime.now(UTC).isoformat())
    client.execute_command("DEL", f"cart:{{{mistake[0]}}}", mistake[0])
    for key in (*mistake[1:25], "order:8", "session:2", *mistake[25:]):
        client.delete(key)
    cluster.data["order:101"] = "written since the mistake"
    client.set("order:101", cluster.data["order:101"])
    cluster.await_archive(list(cluster.write("new", 30))[-1])
    book.set(UNTIL=datetime.now(UTC).isoformat())
    missing = [key for key in mistake if key != "order:101"]
    book.paste("stop-rewrites")
    book.paste("choose")

    for number in (1, 2, 3):
        shutil.rmtree("rescue", ignore_errors=True)
        book.set(DIR=cluster[number].dir)
        file, offset, _ = next(line for line in book.paste("copy").splitlines() if line.split(":", 2)[-1] in mistake).split(":", 2)
        book.set(FILE=file, OFFSET=offset)
        book.paste("merge")
    cluster.read_back()

    client.delete(*missing)
    advice = book.watch("history", "To undo all matching writes")
    book.set(BEFORE=find(r"--to-time (\S+)", advice), LAST=find(r"--undo-until (\S+)", advice))
    book.paste("undo")
    cluster.read_back()

    client.delete(*missing)
    book.set(BACKUP="/srv/backups/" + find(r"(\d{8}T[\d.]+Z)", book.paste("list")))
    book.paste("restore")
    cluster.data["order:100"] = backed_up["order:100"]
    cluster.give_up(["order:3000"])
    book.paste("verify")
    book.paste("resume")
    cluster.read_back()


def disk_full(book: Runbook, lossless: bool, fail_over: bool) -> None:
    disk = Path("10.0.0.1")
    disk.mkdir()
    run("mount", "-t", "tmpfs", "-o", "size=64m", "disk", str(disk))
    cluster = Cluster(lossless=lossless)
    cluster.write("order")
    replica = cluster[cluster.replica_of(1)]
    (disk / "other").write_bytes(bytes(shutil.disk_usage(disk).free))
    # This write does not fit into the last page of the AOF. Its reply may never come.
    cluster.data[PROBE] = "x" * 10_000
    spawn("probe.log", "redis-cli", "-h", cluster[1].host, "SET", PROBE, cluster.data[PROBE])
    wait_for("the error in the log", lambda: "No space left on device" in cluster[1].log())
    book.expect(cluster[1].log(), "No space left on device")
    if not lossless:
        book.expect(cluster[1].reply("SET", PROBE, cluster.data[PROBE]), "MISCONF Errors writing to the AOF file")
        book.watch("check", "MISCONF", status=UNHEALTHY)
        if fail_over:
            book.paste("failover")
    if fail_over:
        # This nodes.conf is short, so the node overwrites it in place and keeps running.
        wait_for("the old primary is a replica", lambda: "role:slave" in cluster[1].reply("INFO", "replication"))
    book.paste("sizes", "dir_free_bytes", "aof_current_size", "repl_spill_bytes")
    book.set(DIR=cluster[1].dir)
    book.paste("usage")
    (disk / "other").unlink()
    primary = replica if fail_over else cluster[1]
    wait_for("writes are accepted", lambda: primary.reply("SET", PROBE, cluster.data[PROBE]) == "OK")
    book.paste("rewrite")
    book.watch("verify", "EQUAL")
    cluster.read_back()


def memory_full(book: Runbook, remedy: str) -> None:
    cluster = Cluster("maxmemory 32mb")
    cluster.write("order", 7000, size=10_000)
    for key in filter(in_first_shard, (f"more:{number}" for number in range(100_000))):
        if (reply := cluster[1].reply("SET", key, "x" * 100_000)) != "OK":
            break
        cluster.data[key] = "x" * 100_000
    book.expect(reply, "OOM command not allowed when used memory > 'maxmemory'")
    book.watch("check", "WRITES_REFUSED", status=UNHEALTHY)
    book.paste("usage")
    if remedy == "scale":
        cluster.start(7, 8)
    book.paste(remedy)
    book.watch("verify")
    if remedy == "evict":
        cluster.data[key] = "x" * 100_000
        cluster.client().set(key, cluster.data[key])
        # Reading everything in one pipeline would evict further keys.
        cluster.ctl("config", "set", "maxmemory=0", "--yes")
        missing = list(cluster.data.keys() - cluster.read().keys())
        evicted = sum(cluster[number].info("evicted_keys") for number in (1, 2, 3))
        if not 0 < len(missing) == evicted:
            raise SystemExit(f"{len(missing)} keys are missing, but {evicted} were evicted")
        cluster.give_up(missing)
    cluster.read_back()


def damage_aof(node: Node, key: str) -> None:
    """Changes one byte of this key's value."""
    (file,) = node.dir.glob("appendonlydir/*.incr.aof")
    content = bytearray(file.read_bytes())
    content[content.index(f"{key}\r\n".encode()) + 50] ^= 1
    file.write_bytes(content)


def damaged_files(book: Runbook, lossless: bool) -> None:
    cluster = Cluster("appendfsync always", lossless=lossless)
    keys = cluster.write("order")
    cluster.kill(1)
    damage_aof(cluster[1], next(filter(in_first_shard, keys)))
    cluster[1].start()
    wait_for("the full sync", lambda: cluster[1].info("master_link_status") == "up")
    book.expect(cluster[1].log(), "the files are damaged, so this node starts without data")
    book.watch("check", "FILES_DAMAGED")
    book.set(COPY=find(r"(damaged-\S+)", book.watch("compare", "EQUAL")))
    book.paste("delete")
    book.watch("verify", "FILES_DAMAGED")
    cluster.read_back()


def damaged_only_copy(book: Runbook, lossless: bool) -> None:
    cluster = Cluster("appendfsync always", replicas=0, lossless=lossless)
    cluster.write("order")
    later = list(filter(in_first_shard, cluster.write("later", 300)))
    cluster.kill(1)
    damage_aof(cluster[1], later[0])
    cluster[1].start()
    wait_for("the node exits", lambda: cluster[1].process.poll())
    book.expect(cluster[1].log(), "is damaged: checksum mismatch")
    book.set(DIR=cluster[1].dir)
    book.paste("fix")
    cluster.start(1)
    if lossless:
        book.watch("check", "SHARD_STOPPED", status=UNHEALTHY)
        book.paste("accept")
    book.watch("verify")
    cluster.give_up(later)
    cluster.read_back()


def edited_only_copy(book: Runbook) -> None:
    cluster = Cluster("appendfsync always", replicas=0, lossless=False)
    cluster.write("order")
    cluster.kill(1)
    (file,) = cluster[1].dir.glob("appendonlydir/*.incr.aof")
    file.write_bytes(b"#an operator's note\r\n" + file.read_bytes())
    cluster[1].start()
    wait_for("the node exits", lambda: cluster[1].process.poll())
    book.expect(cluster[1].log(), "check-aof --accept-edit")
    book.set(DIR=cluster[1].dir)
    book.paste("accept-edit")
    cluster.start(1)
    book.watch("verify")
    cluster.read_back()


# For each name, the page and what is done with it.
SCENARIOS: dict[str, tuple[str, Callable[[Runbook], None]]] = {
    "node-lost": ("node-lost", partial(node_lost, lossless=False)),
    "node-lost-lossless": ("node-lost", partial(node_lost, lossless=True)),
    "node-emptied": ("node-lost", node_emptied),
    "zone-lost": ("zone-lost", zone_lost),
    "shard-lost": ("shard-lost", shard_lost),
    "shard-lost-lossless": ("shard-lost", shard_lost_with_archive),
    "shard-lost-no-backup": ("shard-lost", shard_lost_without_backup),
    "majority-lost": ("majority-lost", partial(majority_lost, lossless=False)),
    "majority-lost-lossless": ("majority-lost", partial(majority_lost, lossless=True)),
    "replicas-lost": ("majority-lost", replicas_lost),
    "shard-stopped": ("majority-lost", shard_stopped),
    "region-lost": ("region-lost", region_lost),
    "deleted-keys": ("deleted-keys", deleted_keys),
    "flushall-undo": ("flushall-with-archive", partial(flushall_with_archive, lossless=False, roll_back=False)),
    "flushall-roll-back-lossless": ("flushall-with-archive", partial(flushall_with_archive, lossless=True, roll_back=True)),
    "flushall-aof": ("flushall-without-archive", partial(flushall_with_aof, lossless=False)),
    "flushall-aof-lossless": ("flushall-without-archive", partial(flushall_with_aof, lossless=True)),
    "flushall-backup": ("flushall-without-archive", flushall_with_backup),
    "disk-full": ("disk-full", partial(disk_full, lossless=False, fail_over=False)),
    "disk-full-failover": ("disk-full", partial(disk_full, lossless=False, fail_over=True)),
    "disk-full-lossless": ("disk-full", partial(disk_full, lossless=True, fail_over=True)),
    "memory-raise": ("memory-full", partial(memory_full, remedy="raise")),
    "memory-scale": ("memory-full", partial(memory_full, remedy="scale")),
    "memory-evict": ("memory-full", partial(memory_full, remedy="evict")),
    "damaged-files": ("damaged-files", partial(damaged_files, lossless=False)),
    "damaged-files-lossless": ("damaged-files", partial(damaged_files, lossless=True)),
    "edited-only-copy": ("damaged-files", edited_only_copy),
    "damaged-only-copy": ("damaged-files", partial(damaged_only_copy, lossless=False)),
    "damaged-only-copy-lossless": ("damaged-files", partial(damaged_only_copy, lossless=True)),
}
