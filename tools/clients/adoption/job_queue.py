# SPDX-License-Identifier: Apache-2.0
"""A busy job queue behind Sentinels. Its workers move each job to a second list, and finish it in a transaction across slots."""

import collections
import functools
import itertools
import threading
import time
from collections.abc import Callable

import redis

from shell import PATIENCE_SECONDS

WORKERS = 4
# Jobs that wait all the time, so that the move has a backlog to copy.
BACKLOG = 500


class JobQueue:
    def __init__(self, sentinels: list[tuple[str, int]]) -> None:
        self.connect(sentinels)
        self.accepted: set[int] = set()
        self.finished: list[int] = []
        self.numbers = itertools.count()
        self.producing = True
        self.pause = 0.0
        self.last_write = time.monotonic()
        for step in [self.produce, *(functools.partial(self.work, f"active:{worker}") for worker in range(WORKERS))]:
            threading.Thread(target=self.repeat, args=[step], daemon=True).start()
        self.await_jobs()

    def connect(self, sentinels: list[tuple[str, int]]) -> None:
        self.primary = redis.Sentinel(sentinels).master_for("mymaster", db=2)

    def repeat(self, step: Callable[[], None]) -> None:
        while True:
            try:
                step()
            except redis.RedisError:
                time.sleep(0.01)

    def produce(self) -> None:
        if self.producing:
            number = next(self.numbers)
            self.primary.pipeline().set(f"job:{number}", "payload", ex=3600).lpush("waiting", number).execute()
            self.accepted.add(number)
            now = time.monotonic()
            self.pause, self.last_write = max(self.pause, now - self.last_write), now
        time.sleep(0.001)

    def work(self, active: str) -> None:
        """A job that was taken but not finished before the switch is still in the worker's own list."""
        primary = self.primary
        if self.producing and primary.llen("waiting") < BACKLOG:
            time.sleep(0.01)
        elif job := primary.lindex(active, 0) or primary.brpoplpush("waiting", active, 1):
            payloads, _, _ = primary.pipeline().delete(b"job:" + job).lrem(active, 1, job).rpush("finished", job).execute()
            if payloads == 1:
                self.finished.append(int(job))

    def await_until(self, what: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            if time.monotonic() > deadline:
                raise SystemExit(f"{what}: {len(self.accepted)} jobs were accepted, and {len(self.finished)} finished")
            time.sleep(0.05)

    def await_jobs(self) -> None:
        wanted = len(self.finished) + BACKLOG
        self.await_until("the workers make no progress", lambda: len(self.finished) >= wanted)

    def check(self) -> float:
        """Checks that Dunlin has finished every accepted job once. Returns the producer's longest pause, in seconds."""
        self.await_jobs()
        self.producing = False
        self.await_until("jobs are lost", lambda: self.accepted.copy() <= set(self.finished))
        if "dunlin_version" not in self.primary.info("server"):
            raise SystemExit("the queue is not served by Dunlin")
        stored = collections.Counter(map(int, self.primary.lrange("finished", 0, -1)))
        if any(stored[number] != 1 for number in self.accepted.copy()):
            raise SystemExit("the list of finished jobs lacks one, or has one twice")
        return self.pause
