# SPDX-License-Identifier: Apache-2.0
"""Makes each write of a redis-py client run exactly once on Dunlin."""

from typing import Any

import redis
import redis.asyncio
import redis.asyncio.retry
import redis.retry
from redis.backoff import NoBackoff

from . import _asyncio, _sync
from ._calls import ClientState
from ._errors import UnknownOutcomeError
from ._ids import has_client, with_id

__all__ = ["UnknownOutcomeError", "exactly_once", "preset", "with_id"]

type _AnyClient = (
    redis.Redis | redis.RedisCluster | redis.asyncio.Redis | redis.asyncio.RedisCluster
)


def preset(client_class: type[_AnyClient]) -> dict[str, Any]:
    """Arguments with which a client of that class notices a lost machine within seconds."""
    sync = issubclass(client_class, redis.Redis | redis.RedisCluster)
    arguments = {
        "socket_connect_timeout": 2,
        "socket_timeout": 2,
        # The library's retries have no deadline, so exactly_once retries instead.
        "retry": (redis.retry.Retry if sync else redis.asyncio.retry.Retry)(NoBackoff(), 0),
    }
    if issubclass(client_class, redis.RedisCluster | redis.asyncio.RedisCluster):
        # By default, only every fifth failed transaction refreshes the topology.
        arguments["reinitialize_steps"] = 1
        # Otherwise one shard without a primary would stop the start and each refresh.
        arguments["require_full_coverage"] = False
    return arguments


def exactly_once[Client: _AnyClient](client: Client, *, retry_seconds: float = 30) -> Client:
    """Changes `client` so that its writes carry request ids, and returns it.

    Call this before other threads or tasks use the client. After a temporary failure, reads
    and writes are retried for `retry_seconds`. A write that may have run by then raises
    `UnknownOutcomeError`.
    """
    if not retry_seconds >= 0:
        raise ValueError(f"retry_seconds must be 0 or more, not {retry_seconds}")
    if hasattr(type(client), "_once"):
        raise ValueError("this client has been passed to exactly_once already")
    cluster = isinstance(client, redis.RedisCluster | redis.asyncio.RedisCluster)
    state = ClientState(cluster, retry_seconds)
    if hasattr(type(client), "execute"):
        raise TypeError("exactly_once takes a client, not a pipeline")
    if isinstance(client, redis.Redis | redis.RedisCluster):
        _sync.install(client, state)
    elif isinstance(client, redis.asyncio.Redis | redis.asyncio.RedisCluster):
        _asyncio.install(client, state)
    else:
        raise TypeError(f"exactly_once takes a Redis or a RedisCluster, not {type(client)}")
    has_client.set()
    return client
