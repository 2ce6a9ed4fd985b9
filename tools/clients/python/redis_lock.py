# SPDX-License-Identifier: Apache-2.0
"""The lock of redis-py, held by many threads in turn.

It is one key with an owner. The planned failover waits for the replica, so that nobody else gets the lock meanwhile. Nor does anybody when
a primary is killed, as the replica has every lock that was given; but if the reply to a release is lost, a second try finds the lock gone.
That is counted.
"""

import time
from concurrent.futures import ThreadPoolExecutor

from redis.exceptions import LockNotOwnedError

from server import CRASHING, check, connect, working

client = connect()
holders = 0
rounds = 0
gone = 0


def work():
    global holders, rounds, gone
    while working("lock:stock"):
        try:
            with client.lock("lock:stock", timeout=10, sleep=0.002):
                holders += 1
                check(holders == 1, "only one holds the lock")
                # Long enough for others to come in if they could.
                time.sleep(0.0005)
                holders -= 1
                rounds += 1
        except LockNotOwnedError:
            check(CRASHING, "the lock is there until its release")
            gone += 1


with ThreadPoolExecutor(8) as pool:
    for done in [pool.submit(work) for _ in range(8)]:
        done.result()
check(rounds > 8, "the lock changes hands")
print(f"eight threads held the lock {rounds} times, never two at once" + (f"; {gone} times it was gone at its release" if gone else ""))
