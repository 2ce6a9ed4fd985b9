# SPDX-License-Identifier: Apache-2.0
"""Tries applications without a cluster client on a cluster with one shard, through a planned failover and a killed primary.

A producer sends numbers and prints `accepted N` or `error TEXT` for each. A Sentinel client adds them to the set `done`. A job queue
puts even numbers into the queue `now`, and odd ones into `later`, whose worker starts after the failover. Jobs write to the file $DONE.
"""

import contextlib
import json
import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from install import TARGET, install, version
from servers import ROOT, Cluster

# How many numbers must be accepted before the failover, and again after it.
NUMBERS = 40
STEP_SECONDS = 90
# A job counts as lost when the workers have done nothing for this long.
IDLE_SECONDS = 8
WORKER_ENDED = "the worker has ended"


@dataclass(frozen=True)
class Application:
    name: str
    language: str
    package: str
    producer: str
    # The name of a queue is appended. Empty for a Sentinel client.
    worker: str = ""
    # Queues the failed jobs again, if the library keeps them without a retry.
    requeue: str = ""
    # How many pops of one worker can be under way at once. With default settings, that is one for each thread that fetches.
    pops: int = 0


SENTINEL_CLIENTS = (
    Application("Predis", "php", "php-predis", "php -d include_path=unpacked/usr/share/php failover-sentinel.php predis"),
    Application("phpredis", "php", "redis", "php failover-sentinel.php phpredis"),
    Application("rueidis", "go", "github.com/redis/rueidis", "./clients rueidis"),
    Application("go-redis", "go", "github.com/redis/go-redis/v9", "./clients go-redis"),
    Application("ioredis", "js", "ioredis", "node failover-sentinel.js ioredis"),
    Application("node-redis", "js", "redis", "node failover-sentinel.js node-redis"),
    Application("Jedis", "java", "jedis", "./run jedis"),
    Application("Lettuce", "java", "lettuce", "./run lettuce"),
    Application("Redisson", "java", "redisson", "./run redisson"),
    Application("Spring Data Redis", "java", "spring-data-redis", "./run spring"),
    Application("redis-py", "python", "redis", "venv/bin/python failover_sentinel.py"),
    Application("redis-client", "ruby", "ruby-redis-client", "ruby -I unpacked/usr/share/*/all/gems/*/lib failover_sentinel.rb"),
)
APPLICATIONS = (
    Application("Celery", "python", "celery", "venv/bin/python failover_celery.py", "venv/bin/celery -A failover_celery worker -Q", pops=1),
    Application(
        "RQ", "python", "rq", "venv/bin/python failover_rq.py", "venv/bin/rq worker --url $REDIS_URL",
        requeue="venv/bin/rq requeue --url $REDIS_URL --queue now --all", pops=1,
    ),
    Application("Sidekiq", "ruby", "sidekiq", "ruby failover_sidekiq.rb", "sidekiq -r ./failover_sidekiq.rb -q", pops=10),
    *(each for each in SENTINEL_CLIENTS if each.name in ("redis-py", "ioredis", "Lettuce", "go-redis")),
)


def keeps_promise(missing: set[int], killed: bool, durability: str, pops: int) -> bool:
    """A planned failover loses nothing. Lossless mode keeps every job that is in a queue, so only the pops under way can be lost.

    >>> keeps_promise({2}, False, "async", 1), keeps_promise({1, 2, 3}, True, "async", 1)
    (False, True)
    >>> [keeps_promise(missing, True, "lossless", 1) for missing in ({2}, {2, 4}, {3})]
    [True, False, False]
    """
    if not killed:
        return not missing
    # Odd numbers wait in a queue that has no worker during the failover.
    return durability == "async" or (len(missing) <= pops and not any(number % 2 for number in missing))


class TrialError(Exception):
    pass


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + STEP_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TrialError(f"not within {STEP_SECONDS} s: {what}")
        time.sleep(0.1)


def lines_of(port: int, *command: str) -> list[str]:
    return subprocess.run(["redis-cli", "-p", str(port), *command], capture_output=True, text=True, check=False).stdout.splitlines()


class OneShard(Cluster):
    def __init__(self, port: int, durability: str) -> None:
        super().__init__(port)
        self.durability = durability
        self.ports = range(port, port + 3)

    def __enter__(self) -> OneShard:
        self.scratch("up", self.folder, str(self.port), "--shards", "1", "--replicas", "2", "--durability", self.durability)
        return self

    def setting(self, port: int, name: str) -> str:
        return lines_of(port, "CONFIG", "GET", name)[1]

    def primary(self) -> int | None:
        return next((port for port in self.ports if lines_of(port, "ROLE")[:1] == ["master"]), None)

    def settled_primary(self) -> int:
        wait_until("both replicas are online", lambda: "".join(lines_of(self.primary() or self.port, "INFO", "replication")).count("state=online") == 2)
        return self.primary() or self.port

    def kill(self, port: int) -> None:
        processes = json.loads((self.folder / "cluster.json").read_text())["processes"]
        os.kill(next(process["pid"] for process in processes if process["port"] == port), signal.SIGKILL)


class Trial:
    """One application through one failover."""

    def __init__(self, application: Application, cluster: OneShard, killed: bool) -> None:
        self.application = application
        self.cluster = cluster
        self.killed = killed
        self.folder = install(application.language)
        self.files = TARGET / "one-shard" / f"{application.name}-{cluster.durability}-{'killed' if killed else 'planned'}"
        self.files.mkdir(parents=True, exist_ok=True)
        (self.files / "done").write_text("")
        self.old = cluster.settled_primary()
        # There is no load balancer here, so the URL names a node that stays.
        entry = next(port for port in cluster.ports if port != self.old) if killed else self.old
        sentinels = sorted(cluster.ports, key=lambda port: port != self.old)
        self.environment = os.environ | {
            "REDIS_URL": f"redis://127.0.0.1:{cluster.setting(entry, 'primary-port')}/1",
            "SENTINELS": ",".join(f"127.0.0.1:{cluster.setting(port, 'sentinel-port')}" for port in sentinels),
            "READS": "default",
            "KEY": "read",
            "PAUSE_MS": "10",
            "DONE": str(self.files / "done"),
            "DUNLIN_ROOT": str(ROOT),
        }

    @contextlib.contextmanager
    def running(self, log: str, command: str) -> Iterator[None]:
        with open(self.files / log, "w") as output:
            process = subprocess.Popen(
                f"exec {command}", shell=True, cwd=self.folder, env=self.environment, stdout=output, stderr=output, start_new_session=True
            )
        try:
            yield
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def worker(self, queue: str) -> contextlib.AbstractContextManager[None]:
        """A worker that ends is started again, as by a service manager."""
        supervised = f"sh -c 'while :; do {self.application.worker} {queue}; echo {WORKER_ENDED}; sleep 1; done'"
        return self.running(f"{queue}.log", supervised) if self.application.worker else contextlib.nullcontext()

    def restarts(self) -> int:
        return (self.files / "now.log").read_text().count(WORKER_ENDED) if self.application.worker else 0

    def printed(self, word: str) -> list[str]:
        complete = (self.files / "producer.log").read_text().split("\n")[:-1]
        return [line.removeprefix(word) for line in complete if line.startswith(word)]

    def accepted(self) -> set[int]:
        return set(map(int, self.printed("accepted ")))

    def done(self) -> set[int]:
        if self.application.worker:
            return set(map(int, (self.files / "done").read_text().split()))
        return {int(line) for line in lines_of(self.cluster.primary() or self.old, "SMEMBERS", "done") if line.isdigit()}

    def await_progress(self, when: str) -> None:
        before = max(self.accepted(), default=0)
        wait_until(f"numbers are accepted {when}", lambda: max(self.accepted(), default=0) > before + NUMBERS)
        wait_until(f"numbers are done {when}", lambda: max(self.done(), default=0) > before)

    def missing(self) -> set[int]:
        missing, changed = self.accepted(), time.monotonic()
        while missing and time.monotonic() < changed + (IDLE_SECONDS if self.application.worker else 0.1):
            if done := missing & self.done():
                missing, changed = missing - done, time.monotonic()
            time.sleep(0.1)
        return missing

    def fail_over(self) -> None:
        if self.killed:
            self.cluster.kill(self.old)
        else:
            self.cluster.control("failover", f"127.0.0.1:{self.old}", "--yes")
        wait_until("a replica takes over", lambda: self.cluster.primary() not in (None, self.old))

    def run(self) -> str:
        """Returns the cell of the table."""
        lines_of(self.old, "FLUSHALL")
        lines_of(self.old, "SET", "read", "1")
        with self.worker("now"):
            with self.running("producer.log", self.application.producer):
                self.await_progress("before the failover")
                self.fail_over()
                self.await_progress("after the failover")
            with self.worker("later"):
                wait_until("the second worker starts", lambda: any(number % 2 for number in self.done()))
                missing = undone = self.missing()
                if undone and self.application.requeue:
                    with self.running("requeue.log", self.application.requeue):
                        missing = self.missing()
        counts = {"not done": len(missing), "requeued": len(undone - missing), "failed": len(self.printed("error ")), "restarted": self.restarts()}
        verdict = "ok" if keeps_promise(missing, self.killed, self.cluster.durability, self.application.pops) else "FAILED"
        return ", ".join([verdict, *(f"{count} {word}" for word, count in counts.items() if count)])


def try_all(applications: list[Application], port: int) -> tuple[list[str], bool]:
    """Returns a row of the table for each application, and whether all passed."""
    cells: dict[Application, list[str]] = {application: [] for application in applications}
    for durability in ("async", "lossless"):
        with OneShard(port, durability) as cluster:
            for application in applications:
                for killed in (False, True):
                    trial = Trial(application, cluster, killed)
                    try:
                        cell = text = trial.run()
                    except TrialError as error:
                        cell, text = "FAILED", f"FAILED: {error}; see {trial.files}"
                    cells[application].append(cell)
                    print(f"{application.name:<10} {durability:<9} {'primary killed' if killed else 'planned failover':<17} {text}", flush=True)
                cluster.control("up")
    rows = [f"| {each.name} | {version(each)} | {'URL' if each.worker else 'Sentinel'} | {' | '.join(cells[each])} |" for each in applications]
    return rows, not any("FAILED" in row for row in rows)
