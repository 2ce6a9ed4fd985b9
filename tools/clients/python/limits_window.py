# SPDX-License-Identifier: Apache-2.0
"""The sliding windows of limits, which Flask-Limiter and slowapi use.

Each request is one script or one atomic command, so never more than the limit may pass, whatever becomes of the cluster. Requests whose
replies are lost when a primary is killed are counted again, so the user of that moment may get less than the limit.
"""

import itertools
from concurrent.futures import ThreadPoolExecutor

from limits import RateLimitItemPerHour
from limits.storage import storage_from_string
from limits.strategies import MovingWindowRateLimiter, SlidingWindowCounterRateLimiter

from server import CLUSTERED, CRASHING, HOST, PATIENCE, PORT, check, working

kind = "redis+cluster" if CLUSTERED else "redis"
storage = storage_from_string(f"{kind}://{HOST}:{PORT}", **PATIENCE)
users = 0
short = 0
with ThreadPoolExecutor(10) as pool:
    for strategy in itertools.cycle((MovingWindowRateLimiter, SlidingWindowCounterRateLimiter)):
        if not working("{users}"):
            break
        limiter = strategy(storage)
        name = f"{{users}}:{users}"
        users += 1
        allowed = sum(pool.map(lambda _: limiter.hit(RateLimitItemPerHour(15), name), range(40)))
        if CRASHING and allowed < 15:
            short += 1
        else:
            check(allowed == 15, f"15 of 40 requests are allowed, not {allowed}")
check(short <= 1, f"{short} users got less than the limit")
print(f"{users} users with 40 requests each, exactly 15 allowed" + short * ", except for one who got less")
