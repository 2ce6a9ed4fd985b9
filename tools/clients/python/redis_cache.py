# SPDX-License-Identifier: Apache-2.0
"""The client-side cache of redis-py: reads are local until the key changes.

A change reaches the cache a moment later, never not at all; not even when the key has moved to another node.
"""

import time

from redis.cache import CacheConfig

from server import CLUSTERED, check, connect, working

cached = connect(protocol=3, cache_config=CacheConfig())
writer = connect()
rounds = 0
while working("{prices}"):
    key = f"{{prices}}:{rounds % 20}"
    writer.set(key, rounds)
    deadline = time.time() + 10
    while cached.get(key) != str(rounds).encode():
        check(time.time() < deadline, f"change {rounds} reaches the cache")
    rounds += 1
if not CLUSTERED:
    check(cached.get_cache().size > 0, "there is something in the cache")
print(f"{rounds} changes, each seen through the cache")
