# SPDX-License-Identifier: Apache-2.0
"""Runs the examples of docs/applications/connecting.md while a machine is lost, for deploy/packages/servers-check.

lost_machine.py --install    installs the libraries and compiles the examples, which needs the real network
lost_machine.py COMMAND...   runs them, and the command that loses the machine; prints the acknowledged keys

SEEDS, PASSWORD and CA_FILE name the cluster. An example ends with an error if a write fails for 30 s.
"""

import os
import subprocess
import sys
import threading
import time
from contextlib import ExitStack
from pathlib import Path

from install import ROOT, TARGET, install, run

COMMANDS: dict[str, list[str | Path]] = {
    "java": [TARGET / "java/run", "--connecting"],
    "node": ["node", ROOT / "examples/recipes/target/connecting/main.js"],
    "python": [TARGET / "python/venv/bin/python", TARGET / "python/connecting.py"],
    "go": [TARGET / "go/connecting/connecting"],
}
# So many consecutive keys reach every shard.
WRITES = 100
DEADLINE_SECONDS = 120


class Example:
    """A running example, which gets its next key when it has acknowledged the last one."""

    def __init__(self, language: str, phase: str) -> None:
        self.name = f"{language}:{phase}"
        self.acknowledged: list[str] = []
        self.longest_seconds = 0.0
        self.stopping = threading.Event()
        self.process = subprocess.Popen(COMMANDS[language], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.feeder = threading.Thread(target=self.feed, daemon=True)
        self.feeder.start()

    def feed(self) -> None:
        assert self.process.stdin and self.process.stdout
        with self.process.stdin as keys:
            while not self.stopping.wait(0.05):
                key = f"{self.name}:{len(self.acknowledged)}"
                began = time.monotonic()
                print(key, file=keys, flush=True)
                if self.process.stdout.readline().strip() != key:
                    return
                self.longest_seconds = max(self.longest_seconds, time.monotonic() - began)
                self.acknowledged.append(key)

    def stop(self) -> None:
        self.stopping.set()
        if status := self.process.wait(DEADLINE_SECONDS):
            sys.exit(f"{self.name} has ended with status {status}")
        self.feeder.join()


def start(phase: str, cleanup: ExitStack) -> list[Example]:
    examples = []
    for language in COMMANDS:
        examples.append(Example(language, phase))
        cleanup.callback(examples[-1].process.kill)
    return examples


def await_writes(examples: list[Example]) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    goals = {example: len(example.acknowledged) + WRITES for example in examples}
    for example, goal in goals.items():
        while len(example.acknowledged) < goal and example.feeder.is_alive() and time.monotonic() < deadline:
            time.sleep(0.1)
    if stuck := [example.name for example, goal in goals.items() if len(example.acknowledged) < goal]:
        sys.exit(f"these examples have stopped writing: {', '.join(stuck)}")


def finish(examples: list[Example]) -> None:
    await_writes(examples)
    for example in examples:
        example.stop()
        print(*example.acknowledged, sep="\n")
        print(f"{example.name:<15} the longest write took {example.longest_seconds:.1f} s", file=sys.stderr)


def try_all(lose_machine: list[str]) -> None:
    os.environ["DUNLIN_ROOT"] = str(ROOT)
    with ExitStack() as cleanup:
        examples = start("during", cleanup)
        await_writes(examples)
        for example in examples:
            # The first write includes the program's start.
            example.longest_seconds = 0
        subprocess.run(lose_machine, check=True)
        finish(examples)
        finish(start("after", cleanup))


def install_all() -> None:
    install("java")
    run(install("python"), "venv/bin/pip", "install", "--disable-pip-version-check", str(ROOT / "sdk/redis-py"))
    run(install("go") / "connecting", "go", "build", "-buildvcs=false")
    run(ROOT, "bin/lib/recipes", "--build")


match sys.argv[1:]:
    case ["--install"]:
        install_all()
    case [] | ["--help"]:
        sys.exit(__doc__)
    case command:
        try_all(command)
