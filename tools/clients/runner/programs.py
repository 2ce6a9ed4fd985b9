# SPDX-License-Identifier: Apache-2.0
"""The programs, and what is known of their libraries."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Program:
    name: str
    language: str
    # The library's package, as the language's lock file names it.
    package: str
    # What the program is called with, from the folder where its language is installed.
    command: tuple
    purpose: str
    # Only for a library that is known to fail: words of the error it ends with on a cluster, while that changes, and when a primary is killed.
    cluster_error: str = ""
    change_error: str = ""
    crash_error: str = ""
    # Where that comes from.
    reason: str = ""
    # The name in docs/applications/clients.md, if it is not that of the package.
    title: str = ""


def js(name, purpose, package=None, **cluster):
    return Program(name, "js", package or name, ("node", f"{name}.js"), purpose, **cluster)


def python(name, package, file, purpose, **cluster):
    return Program(name, "python", package, ("venv/bin/python", file), purpose, **cluster)


def go(name, package, purpose):
    reason = "Its client, go-redis, needs [a short reload interval](connecting.md#go). By default it waits up to a minute for a killed primary."
    return Program(name, "go", package, ("./clients", name), purpose, reason=reason)


# node-redis looks for the new owner of a slot only when a node redirects it, which a dead one does not. The same happens with redis-server.

PROGRAMS = (
    js("bullmq", "job queue with delays, priorities and retries"),
    go("asynq", "github.com/hibiken/asynq", "job queue with retries"),
    python(
        "rq", "rq", "rq_jobs.py", "background jobs",
        cluster_error="'RedisCluster' object has no attribute 'connection_pool'",
        reason="It does not support Redis Cluster: its worker rejects a cluster client.",
    ),
    python(
        "celery", "celery", "celery_tasks.py", "tasks and their results",
        cluster_error="kombu.exceptions.OperationalError: ",
        reason="It does not support Redis Cluster: it connects to one node and does not follow redirects.",
    ),
    js("redlock", "lock that is extended while it is held"),
    go("redsync", "github.com/go-redsync/redsync/v4", "lock"),
    python("redis-py-lock", "redis", "redis_lock.py", "lock", title="redis-py (lock)"),
    js("rate-limiter-flexible", "rate limiter"),
    go("redis_rate", "github.com/go-redis/redis_rate/v10", "rate limiter with a leaky bucket"),
    python("limits", "limits", "limits_window.py", "rate limiter with sliding windows"),
    js("connect-redis", "sessions of a web application"),
    python("redis-py-cache", "redis", "redis_cache.py", "client-side cache", title="redis-py (cache)"),
    js("socket.io", "chat across several servers, with sharded Pub/Sub", "@socket.io/redis-adapter"),
    js("moleculer", "calls between microservices, with Pub/Sub"),
)
