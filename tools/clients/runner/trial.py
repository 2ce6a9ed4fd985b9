# SPDX-License-Identifier: Apache-2.0
"""Runs one program against one server."""

import os
import subprocess
import threading
import time
from dataclasses import dataclass

from servers import CHANGES

# Far more than any program takes; one that hangs is ended.
LIMIT_SECONDS = 300


@dataclass(frozen=True)
class Result:
    passed: bool
    seconds: float
    # What the program reached, or why it failed.
    text: str


class Trial:
    def __init__(self, program, folder, server, clustered, seconds, change=None, crash=False):
        """`change`, if there is one, is called with a key that the program uses, as soon as it is busy; it works on until that returns.

        `crash` tells the program that a server will die, which can leave a client without the reply to something that was done.
        """
        self.program = program
        self.folder = folder
        self.change = change
        self.change_error = ""
        self.environment = os.environ | {
            "REDIS_HOST": "127.0.0.1",
            "REDIS_PORT": str(server.port),
            "REDIS_CLUSTER": "1" if clustered else "0",
            "SECONDS": str(seconds),
            "CHANGES": str(CHANGES) if change else "",
            "CRASH": "1" if crash else "0",
        }

    def run(self):
        began = time.monotonic()
        changer = None
        if self.change:
            CHANGES.touch()
        lines = []
        process = subprocess.Popen(
            self.program.command, cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        limit = threading.Timer(LIMIT_SECONDS, process.kill)
        limit.start()
        try:
            for line in process.stdout:
                lines.append(line.rstrip())
                if self.change and line.startswith("busy with "):
                    changer = threading.Thread(target=self.make_changes, args=[line.split()[2]])
                    changer.start()
            status = process.wait()
        finally:
            limit.cancel()
            process.kill()
            if changer:
                changer.join()
            CHANGES.unlink(missing_ok=True)
        lines = lines or ["no output"]
        text = "\n".join(lines)
        if status == 0:
            text = self.change_error or lines[-1]
        return Result(status == 0 and not self.change_error, time.monotonic() - began, text)

    def make_changes(self, key):
        try:
            self.change(key)
        except Exception as e:
            self.change_error = str(e)
        finally:
            CHANGES.unlink(missing_ok=True)
