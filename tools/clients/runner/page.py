# SPDX-License-Identifier: Apache-2.0
"""Writes docs/clients.md."""

from install import SOURCES, version
from programs import PROGRAMS

PAGE = SOURCES.parents[1] / "docs/clients.md"
HEAD = """# Tested client libraries

The table shows which job queues, locks, rate limiters and session stores work with Dunlin. A test program for each library checks the
library's guarantee, for example that no job is lost or that a lock never has two holders. Each program runs in four setups:

- **One node:** a single node.
- **Cluster:** a cluster of three shards.
- **Failover and reshard:** the same cluster, while `clusterctl failover` and `clusterctl reshard` move the program's keys.
- **Primary killed:** the primary that has the program's keys is killed with SIGKILL. A replica takes over after a few seconds.
  The program must continue before the killed node is restarted.

`stuck` means that the program stops making progress, for the reason in the notes. `-` means that the setup was not run.

| Library | Version | Tested as | One node | Cluster | Failover and reshard | Primary killed | Notes |
|---|---|---|---|---|---|---|---|
"""
FOOT = """
`bin/dev clients` installs the libraries, runs the programs and writes this page. `bin/dev clients --only bullmq` runs one program.
The programs are in [tools/clients](../tools/clients). The comment at the top of each says what its library guarantees during a failover and when a primary fails.
"""
ONE_SHARD = """
## Without a cluster client

These applications use [a cluster with one shard](one-shard.md), with their default settings. A producer sends jobs or writes while the primary
changes. Afterwards, everything that the library had accepted must be done. `failed` counts the calls that raised an error in the producer.
`not done` is allowed only when an asynchronous primary is killed. RQ marks a job as failed if its connection closes; `requeued` counts
the jobs that ran after `rq requeue`. Its worker can also end then; `restarted` counts the workers that were started again.

All three job queues can [miss the job that a worker is just taking](one-shard.md#jobs-in-delivery), so their results vary between runs.
`bin/dev clients --one-shard` writes this table.

| Library | Version | Connects by | Planned failover | Primary killed | Planned failover, lossless | Primary killed, lossless |
|---|---|---|---|---|---|---|
"""


def sections() -> tuple[str, str]:
    """The page before the second table's heading, and that table's rows."""
    first, _, second = (PAGE.read_text() if PAGE.exists() else "").partition(ONE_SHARD.partition("\n\n")[0])
    return first, second.partition("---|\n")[2]


def update_one_shard(new_rows: list[str]) -> None:
    first, second = sections()
    rows = {line.split("|")[1]: line for line in second.splitlines() + new_rows}
    PAGE.write_text(first + ONE_SHARD + "\n".join(rows.values()) + "\n")


def update(program, words, note):
    """Puts a program's four results and a note into its row; the rows of others stay."""
    rows = {row(other): f"{row(other)} not tried yet | | | | |" for other in PROGRAMS}
    if PAGE.exists():
        for line in PAGE.read_text().splitlines():
            rows.update({start: line for start in rows if line.startswith(start)})
    rows[row(program)] = f"{row(program)} {' | '.join(words)} | {note} |"
    PAGE.write_text(HEAD + "\n".join(rows.values()) + "\n" + FOOT + ONE_SHARD + sections()[1])


def row(program):
    """How a program's row begins. With another version its results no longer hold."""
    return f"| {program.title or program.package} | {version(program)} | {program.purpose} |"
