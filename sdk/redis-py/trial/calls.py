# SPDX-License-Identifier: Apache-2.0
"""The redis-py driver of `bin/dev once`: runs the calls of standard input."""

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from redis.cluster import ClusterNode, RedisCluster

from dunlin_redis import UnknownOutcomeError, exactly_once, preset

mode, seeds = sys.argv[1:]
client = RedisCluster(
    startup_nodes=[
        ClusterNode(host, int(port)) for host, port in (s.split(":") for s in seeds.split(","))
    ],
    decode_responses=True,
    max_connections=200,
    **preset(RedisCluster),
)
if mode == "once":
    exactly_once(client)
script = client.register_script(
    "redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])"
)


def run(operation: str, key: str, value: str) -> Any:
    match operation:
        case "incr":
            return client.incr(key)
        case "rpush":
            return client.rpush(key, value)
        case "lpop":
            return client.lpop(key) or "nil"
        case "setnx":
            return "OK" if client.set(key, value, nx=True) else "nil"
        case "multi":
            with client.pipeline(transaction=True) as pipeline:
                pipeline.incr(key)
                pipeline.rpush(f"{key}:log", value)
                return " ".join(map(str, pipeline.execute()))
        case "script":
            return script([key, f"{key}:log"], [value])
    raise ValueError(f"unknown operation {operation}")


def answer(operation: str, key: str, value: str) -> str:
    deadline = time.monotonic() + 30
    while True:
        try:
            return f"ok {run(operation, key, value)}"
        except UnknownOutcomeError as error:
            return f"unknown {str(error)!a}"
        except Exception as error:
            # Without the package, the application retries. No call of the trial fails for good.
            if mode == "once" or time.monotonic() > deadline:
                return f"error {type(error).__name__} {str(error)!a}"
            time.sleep(0.2)


def report(call: str, *arguments: str) -> None:
    os.write(sys.stdout.fileno(), f"{call} {answer(*arguments)}\n".encode())


print("ready", flush=True)
with client, ThreadPoolExecutor(100) as callers:
    for line in sys.stdin:
        callers.submit(report, *line.split())
