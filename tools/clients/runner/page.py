# SPDX-License-Identifier: Apache-2.0
"""Writes docs/applications/clients.md."""

from install import SOURCES, version
from programs import PROGRAMS

PAGE = SOURCES.parents[1] / "docs/applications/clients.md"
HEAD = """# Tested client libraries

Look here before you rely on a job queue, lock, rate limiter or session store. A library that works with Redis normally works with Dunlin, but not every library
supports a cluster or survives a failover. If yours has no cluster support, like Celery and RQ, run it on [one shard](#without-a-cluster-client).

A test program for each library checks the library's own guarantee, for example that no job is lost or that a lock never has two holders. It runs in four setups:

- **One node:** a single node.
- **Cluster:** a cluster of three shards.
- **Failover and reshard:** the same cluster, while `clusterctl failover` and `clusterctl reshard` move the program's keys.
- **Primary killed:** the primary that has the program's keys is killed with SIGKILL. A replica takes over after a few seconds.
  The program must continue before the killed node is restarted.

`stuck` means that the program stops making progress, for the reason in the notes. `-` means that the setup was not run.
Only the listed versions were run. Version 6 of BullMQ, ioredis and node-redis is not among them.

| Library | Version | Tested as | One node | Cluster | Failover and reshard | Primary killed | Notes |
|---|---|---|---|---|---|---|---|
"""
FOOT = """
`bin/dev clients` installs the libraries, runs the programs and writes this page. `bin/dev clients --only bullmq` runs one program.
The programs are in `tools/clients`. The comment at the top of each says what its library guarantees during a failover and when a primary fails.
"""
ONE_SHARD = """
## Without a cluster client

These libraries connect to [a cluster with one shard](one-shard.md), with their default settings, while a producer sends jobs or writes and the primary changes.
Afterwards, the test checks what was lost:

- In a planned failover, no job and no write may be lost. Dunlin keeps all data then, but over many failovers
  [Celery itself drops a few tasks](one-shard.md#jobs-in-delivery), as it does with Redis.
- When a lossless primary is killed, every job that is in a queue must survive. Only a job that was being delivered can be lost, one for each worker thread that
  fetches jobs. A second queue has no worker during the failover, so it must keep all its jobs.
- When an asynchronous primary is killed, its last writes can be lost.

`not done` counts the accepted jobs that never ran, and `failed` the calls that raised an error in the producer. Both vary between runs. RQ marks a
job as failed if its connection closes; `requeued` counts the jobs that ran after `rq requeue`. Its worker can also end then; `restarted` counts the
workers that were started again. `bin/dev clients --one-shard` writes this table.

| Library | Version | Connects by | Planned failover | Primary killed | Planned failover, lossless | Primary killed, lossless |
|---|---|---|---|---|---|---|
"""
SENTINELS = """
## Sentinel clients

Each library reads and writes through the Sentinel ports of three nodes, once with its default settings and once with reads from replicas. The
same programs run on Redis 8.8 with three Sentinels. The node timeout and `down-after-milliseconds` are 5 s.

- **Replica killed:** each replica in turn is killed with its Sentinel.
- **Primary killed:** the primary is killed with its Sentinel.
- **Link cut:** the primary and one replica cannot reach each other. That replica is the first Sentinel of every program.

`ok` means 20 rounds in a row without an error while the fault lasts, within 40 s. Jedis and phpredis route no reads themselves, so their programs
ask SENTINEL REPLICAS. `bin/dev clients --sentinel` writes this table. CI runs it every night.

| Library | Version | Settings | Reads from | Replica killed | Primary killed | Link cut | Started during the cut |
|---|---|---|---|---|---|---|---|
"""


def rows_below(head: str) -> list[str]:
    """The rows of the table under this text's heading."""
    section = (PAGE.read_text() if PAGE.exists() else "").partition(head.partition("\n\n")[0])[2].partition("\n## ")[0]
    return section.partition("---|\n")[2].splitlines()


def table(head: str, new_rows: list[str]) -> str:
    """A new row replaces that of the same library and the same third cell."""
    rows = {tuple(line.split("|")[1:4:2]): line for line in rows_below(head) + new_rows}
    return head + "\n".join(rows.values()) + "\n"


def first_section() -> str:
    return PAGE.read_text().partition("\n## ")[0]


def update_one_shard(new_rows: list[str]) -> None:
    PAGE.write_text(first_section() + table(ONE_SHARD, new_rows) + table(SENTINELS, []))


def update_sentinels(new_rows: list[str]) -> None:
    PAGE.write_text(first_section() + table(ONE_SHARD, []) + table(SENTINELS, new_rows))


def update(program, words, note):
    """Puts a program's four results and a note into its row; the rows of others stay."""
    rows = {row(other): f"{row(other)} not tried yet | | | | |" for other in PROGRAMS}
    if PAGE.exists():
        for line in first_section().splitlines():
            rows.update({start: line for start in rows if line.startswith(start)})
    rows[row(program)] = f"{row(program)} {' | '.join(words)} | {note} |"
    PAGE.write_text(HEAD + "\n".join(rows.values()) + "\n" + FOOT + table(ONE_SHARD, []) + table(SENTINELS, []))


def row(program):
    """How a program's row begins. With another version its results no longer hold."""
    return f"| {program.title or program.package} | {version(program)} | {program.purpose} |"
