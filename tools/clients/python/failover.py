# SPDX-License-Identifier: Apache-2.0
"""What the Python programs of runner/one_shard.py share."""

import itertools
import os
import time
from collections.abc import Callable


def produce(send: Callable[[int], object]) -> None:
    """Sends one number after the other until the process is killed."""
    for number in itertools.count():
        try:
            send(number)
            print("accepted", number, flush=True)
        except Exception as error:
            print("error", repr(error), flush=True)
        time.sleep(int(os.environ["PAUSE_MS"]) / 1000)


def queue_of(number: int) -> str:
    return "later" if number % 2 else "now"


def record(number: int) -> None:
    """The job."""
    with open(os.environ["DONE"], "a") as done:
        done.write(f"{number}\n")
