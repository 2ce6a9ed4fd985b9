# SPDX-License-Identifier: Apache-2.0
"""Each way sets up what its reader has, pastes the page's blocks, and yields the pause on the way there and on the way back."""

from functools import partial
from pathlib import Path

from application import Application
from job_queue import JobQueue
from shell import Shell

HOST = "127.0.0.1"
DUNLIN, REDIS = "dunlin-node", "redis-server"
PASSWORD = "secret"


def addresses(first_port, count):
    return [f"{HOST}:{first_port + i}" for i in range(count)]


def start(shell, program, nodes, password=None, replicas=0):
    """Starts one server, or a cluster if there are several. The first nodes become its primaries."""
    lines = ["appendonly yes", f"cluster-enabled {'yes' if len(nodes) > 1 else 'no'}"]
    if password:
        lines += [f"requirepass {password}", f"masterauth {password}"]
        shell.run(f"export REDISCLI_AUTH={password} DUNLIN_FROM_PASSWORD={password}")
    Path("redis.conf").write_text("\n".join(lines) + "\n")
    for node in nodes:
        shell.paste("start", NEW=node, PROGRAM=program)
    if len(nodes) > 1:
        shell.run(f"redis-cli --cluster create {' '.join(nodes)} --cluster-replicas {replicas} --cluster-yes")
        for node in nodes:
            shell.run(f"await cluster_state:ok {node} cluster info")


def replication(shell, keys):
    old, new = addresses(6379, 2)
    start(shell, REDIS, [old], PASSWORD)
    application = Application(old, keys, PASSWORD)
    shell.paste("addresses", "check-replication", "start", "follow")
    for program in (DUNLIN, REDIS):
        shell.paste("swap", OLD=old, NEW=new)
        application.address = new
        yield application.check(program)
        old, new = new, old


def start_with_sentinels(shell, password=None):
    """Starts a primary, a replica and three Sentinels. Returns the ports of the Sentinels."""
    old, _, replica = addresses(6379, 3)
    start(shell, REDIS, [old], password)
    shell.paste("start", "follow", NEW=replica)
    ports = range(26379, 26382)
    secrets = f"requirepass {password}\nsentinel auth-pass mymaster {password}\n" if password else ""
    for port in ports:
        Path(f"{port}.conf").write_text(f"sentinel monitor mymaster {HOST} 6379 2\n{secrets}")
        shell.run(f"redis-server {port}.conf --sentinel --port {port} --logfile {port}.log --daemonize yes")
    for port in ports:
        shell.run(f"await sentinels=3 {HOST}:{port} info")
    return ports


def queue(shell, keys):
    jobs = JobQueue([(HOST, port) for port in start_with_sentinels(shell)])
    shell.paste("addresses", "check-one-shard", "one-shard", "import")
    jobs.await_jobs()
    shell.paste("refuse", "finish")
    jobs.connect([(HOST, port) for port in range(9001, 9004)])
    shell.paste("release")
    return jobs.check(), None


def sentinel(shell, keys):
    old, new = addresses(6379, 2)
    ports = start_with_sentinels(shell, PASSWORD)
    # The client asks another Sentinel than the one that leads the failover.
    application = Application(old, keys, PASSWORD, sentinel=(HOST, ports[-1]))
    shell.paste("addresses", "check-sentinel", "start", "follow")
    for program in (DUNLIN, REDIS):
        shell.paste("prefer", "sentinel", OLD=old, NEW=new)
        yield application.check(program)
        old, new = new, old


def mixing(shell, keys):
    olds = addresses(7001, 6)
    start(shell, REDIS, olds, PASSWORD, replicas=1)
    application = Application(olds[0], keys, PASSWORD)
    shell.paste("check-mixing", OLD=olds[0])
    for program, news in ((DUNLIN, addresses(7011, 6)), (REDIS, addresses(7021, 6))):
        for old, new in zip(olds, news):
            shell.paste("start", "join", OLD=old, NEW=new, PROGRAM=program)
            if old in olds[:3]:
                shell.paste("take-over")
            application.address = new
            shell.paste("remove")
        shell.run(f"redis-cli --cluster check {news[0]}")
        yield application.check(program)
        olds = news


def files(shards, shell, keys):
    nodes = addresses(6379, shards)
    start(shell, REDIS, nodes, PASSWORD)
    application = Application(nodes[0], keys, PASSWORD)
    for program in (DUNLIN, REDIS):
        for node in nodes:
            if program == DUNLIN:
                shell.paste("check-files", OLD=node)
            shell.paste("files", OLD=node, PROGRAM=program)
            application.await_writes()
        yield application.check(program)


def new_cluster(shards, blocks, shell, keys):
    olds = addresses(6379, shards)
    start(shell, REDIS, olds)
    application = Application(olds[0], keys)
    shell.paste("check-import" if "import" in blocks else "check-dumps", OLD=olds[0])
    for program, news in ((DUNLIN, addresses(7001, 4)), (REDIS, addresses(6389, shards))):
        start(shell, program, news)
        shell.paste(*blocks, OLD=olds[0], NEW=news[0], PRIMARIES=" ".join(olds))
        application.address = news[0]
        if "import" in blocks:
            shell.paste("release")
        yield application.check(program)
        olds = news


def scan(shell: Shell, keys: int) -> tuple[float, None]:
    (old,), news = addresses(6379, 1), addresses(7001, 3)
    start(shell, REDIS, [old])
    application = Application(old, keys)
    shell.run(f"at {old} acl setuser default -psync -sync -replconf '-config|get'")
    start(shell, DUNLIN, news)
    shell.paste("rehearse-scan", "refuse", "scan", OLD=old, NEW=news[0], PRIMARIES=old)
    application.address = news[0]
    return application.check(DUNLIN), None


def followed_scan(shell: Shell, keys: int) -> tuple[float, None]:
    (old,), news = addresses(6379, 1), addresses(7001, 3)
    start(shell, REDIS, [old])
    application = Application(old, keys)
    shell.run(f"at {old} acl setuser default -psync -sync -replconf '-config|get'")
    start(shell, DUNLIN, news)
    shell.paste("follow-scan", "refuse", "finish-scan", OLD=old, NEW=news[0], PRIMARIES=old)
    application.address = news[0]
    return application.check(DUNLIN), None


WAYS = {
    "replication": replication,
    "sentinel": sentinel,
    "queue": queue,
    "mixing": mixing,
    "files": partial(files, 1),
    "cluster-files": partial(files, 3),
    "import": partial(new_cluster, 1, ["import", "refuse", "finish"]),
    "cluster-import": partial(new_cluster, 3, ["import", "refuse", "finish"]),
    "dumps": partial(new_cluster, 3, ["refuse", "dumps"]),
    "scan": scan,
    "followed-scan": followed_scan,
}
