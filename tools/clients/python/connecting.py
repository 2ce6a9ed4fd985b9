# SPDX-License-Identifier: Apache-2.0
"""The Python example of docs/applications/connecting.md."""

import os
import sys
import time
from collections.abc import Callable
from functools import partial

from redis import exceptions
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.retry import Retry

TEMPORARY = (
    exceptions.ConnectionError,
    exceptions.TimeoutError,
    exceptions.ClusterError,
    exceptions.TryAgainError,
    exceptions.SlotNotCoveredError,
    exceptions.RedisClusterUnreachableError,
)
# These have no class of their own.
TEMPORARY_TEXTS = (
    "NOREPLICAS",
    "All slots are not covered",
    "startup_nodes could not agree",
)
# These are subclasses of ConnectionError.
REFUSED_LOGIN = (exceptions.AuthenticationError, exceptions.AuthorizationError)


def connect() -> RedisCluster:
    seeds = [seed.split(":") for seed in os.environ["SEEDS"].split(",")]
    return RedisCluster(
        startup_nodes=[ClusterNode(host, int(port)) for host, port in seeds],
        username="app",
        password=os.environ["PASSWORD"],
        ssl=True,
        ssl_ca_certs=os.environ["CA_FILE"],
        socket_connect_timeout=2,
        socket_timeout=2,
        # The library's own retries have no deadline.
        retry=Retry(NoBackoff(), 0),
    )


def is_temporary(error: Exception) -> bool:
    if isinstance(error, REFUSED_LOGIN):
        return False
    return isinstance(error, TEMPORARY) or str(error).startswith(TEMPORARY_TEXTS)


def retry[T](command: Callable[[], T]) -> T:
    deadline = time.monotonic() + 30
    while True:
        try:
            return command()
        except (exceptions.RedisError, exceptions.RedisClusterException) as error:
            if not is_temporary(error) or time.monotonic() > deadline:
                raise
            time.sleep(0.2)


with retry(connect) as cluster:
    for key in map(str.strip, sys.stdin):
        retry(partial(cluster.set, key, "paid"))
        print(key, flush=True)
