# SPDX-License-Identifier: Apache-2.0
"""Tries Sentinel clients through faults, on Redis with Sentinels and on one shard. What works on Redis must work on the shard.

A program connects through $SENTINELS. With READS=replica it reads from replicas; otherwise it has its library's default settings. In each
round it reads $KEY, adds a number to the set `done`, prints `accepted N` or `error TEXT`, and pauses for $PAUSE_MS.
"""

import contextlib
import os
import signal
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from install import ROOT, TARGET, version
from one_shard import Application, wait_until
from sentinel_setups import HOSTS, SENTINEL_PORT, TIMEOUT_SECONDS, Dunlin, Redis, Setup, ask, prepare_network, set_link

# A program works if it has so many rounds in a row without an error, within this time after the servers have noticed the fault.
ROUNDS = 20
PATIENCE_SECONDS = 40
START, ON_REPLICA = "start", "reads on a replica"
FAULTS = ("replica killed", "primary killed", "link cut", "started during the cut")


@dataclass(frozen=True)
class Row:
    application: Application
    reads: str

    @property
    def key(self) -> str:
        return f"{self.application.name}:{self.reads}".replace(" ", "-")


class Program:
    def __init__(self, row: Row, setup: Setup) -> None:
        self.row = row
        self.log = setup.folder / f"{row.key}.log"
        self.seen = 0
        self.start()

    def start(self) -> None:
        environment = os.environ | {
            "SENTINELS": ",".join(f"{host}:{SENTINEL_PORT}" for host in HOSTS),
            "READS": self.row.reads,
            "KEY": self.row.key,
            "PAUSE_MS": "100",
            "DUNLIN_ROOT": str(ROOT),
        }
        folder = TARGET / self.row.application.language
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(
                f"exec {self.row.application.producer}", shell=True, cwd=folder, env=environment, stdout=log, stderr=log, start_new_session=True
            )

    def stop(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def restart(self) -> None:
        self.stop()
        self.start()

    def rounds(self) -> list[bool]:
        lines = self.log.read_text(errors="replace").splitlines()
        return [line.startswith("accepted ") for line in lines if line.startswith(("accepted ", "error "))]

    def works(self) -> bool:
        latest = self.rounds()[self.seen :][-ROUNDS:]
        return len(latest) == ROUNDS and all(latest)


class Trial:
    """All programs at once, through one fault after the other."""

    def __init__(self, rows: list[Row], setup: Setup) -> None:
        self.setup = setup
        self.programs = [Program(row, setup) for row in rows]
        self.results: dict[tuple[Row, str], bool] = {}

    def working(self, seconds: int = PATIENCE_SECONDS) -> set[Program]:
        for program in self.programs:
            program.seen = len(program.rounds())
        working: set[Program] = set()
        deadline = time.monotonic() + seconds
        while len(working) < len(self.programs) and time.monotonic() < deadline:
            working |= {program for program in self.programs if program not in working and program.works()}
            time.sleep(0.5)
        return working

    def record(self, step: str, passed: set[Program]) -> None:
        for program in self.programs:
            self.results[program.row, step] = self.results.get((program.row, step), True) and program in passed
        others = [program.row.key for program in self.programs if program not in passed]
        print(f"{self.setup.name}, {step}: {'all but ' + ', '.join(others) if others else 'all'}", flush=True)

    def kill(self, step: str, host: str) -> None:
        self.setup.kill(host)
        wait_until("there is a primary", lambda: self.setup.primary() is not None)
        working = self.working()
        self.record(step, working)
        self.setup.start(host)
        self.setup.await_healthy()
        if stuck := [program for program in self.programs if program not in working]:
            for program in stuck:
                program.restart()
            self.working()

    def readers_of_replicas(self) -> set[Program]:
        monitors = [subprocess.Popen(["timeout", "3", "redis-cli", "-h", host, "MONITOR"], stdout=subprocess.PIPE, text=True) for host in HOSTS[1:]]
        seen = "".join(monitor.communicate()[0] for monitor in monitors)
        return {program for program in self.programs if f'"{program.row.key}"' in seen}

    def run(self) -> None:
        self.record(START, self.working(3 * PATIENCE_SECONDS))
        self.record(ON_REPLICA, self.readers_of_replicas())
        for replica in HOSTS[1:]:
            self.kill("replica killed", replica)
        self.kill("primary killed", HOSTS[0])
        # The former primary is a replica now, and the first Sentinel of every program.
        link = HOSTS[0], self.setup.primary() or HOSTS[1]
        set_link(*link, up=False)
        time.sleep(3 * TIMEOUT_SECONDS)
        self.record("link cut", self.working())
        for program in self.programs:
            program.restart()
        self.record("started during the cut", self.working(2 * PATIENCE_SECONDS))
        set_link(*link, up=True)


def results_on(setup: Setup, rows: list[Row]) -> dict[tuple[Row, str], bool]:
    with setup:
        wait_until("the primary takes writes", lambda: all(ask(HOSTS[0], "SET", row.key, 1).startswith("OK") for row in rows))
        trial = Trial(rows, setup)
        try:
            trial.run()
        finally:
            for program in trial.programs:
                program.stop()
        return trial.results


def cell(here: bool, on_redis: bool) -> str:
    return {(True, True): "ok", (True, False): "ok; stuck on Redis", (False, False): "stuck, as on Redis", (False, True): "FAILED"}[here, on_redis]


def try_all(applications: list[Application], redis: Path) -> tuple[list[str], bool]:
    """Returns the rows of the table, and whether all passed. The libraries must be installed, and the network must be the caller's own."""
    prepare_network()
    rows = [Row(application, reads) for application in applications for reads in ("default", "replica")]
    control, ours = results_on(Redis(redis), rows), results_on(Dunlin(), rows)
    lines = []
    for row in rows:
        reads = "a replica" if ours[row, ON_REPLICA] else "the primary"
        started = control[row, START] and ours[row, START] and control[row, ON_REPLICA] == ours[row, ON_REPLICA]
        cells = [reads if started else "FAILED", *(cell(ours[row, fault], control[row, fault]) for fault in FAULTS)]
        settings = "default" if row.reads == "default" else "replica reads"
        lines.append(f"| {row.application.name} | {version(row.application)} | {settings} | {' | '.join(cells)} |")
    print("\n".join(lines))
    return lines, not any("FAILED" in line for line in lines)
