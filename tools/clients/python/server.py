# SPDX-License-Identifier: Apache-2.0
"""Where the server is, and for how long to use it."""

import contextlib
import functools
import itertools
import os
import subprocess
import sys
import time

import redis
from redis.cluster import RedisCluster

HOST = os.environ.get("REDIS_HOST", "127.0.0.1")
PORT = int(os.environ.get("REDIS_PORT", "6379"))
CLUSTERED = os.environ.get("REDIS_CLUSTER") == "1"
URL = f"redis://{HOST}:{PORT}"
# With TLS: one file for certificate, key and authority.
PEM = os.environ.get("REDIS_PEM")
TLS = {"ssl": True, "ssl_certfile": PEM, "ssl_ca_certs": PEM} if PEM else {}
# The cluster changes while this file exists. Touching it shows that there was a round.
CHANGES = os.environ.get("CHANGES", "")
# Whether a primary is killed meanwhile. What was done then may have lost its reply, and the client does it again.
CRASHING = os.environ.get("CRASH") == "1"
ROUNDS = itertools.count()
# By default a client tries again for about three seconds. Until a replica has taken over from a primary that died, it takes twice as long.
PATIENCE = {"cluster_error_retry_attempts": 60} if CLUSTERED else {}


@functools.cache
def until():
    return time.time() + float(os.environ.get("SECONDS", "3"))


def working(key):
    """Whether to do one more round. After the first one it says which key is in use, so that just this key's shard can be changed."""
    rounds = next(ROUNDS)
    if rounds == 1:
        print(f"busy with {key}", flush=True)
    return still_changing() or rounds == 0 or time.time() < until()


def still_changing():
    try:
        os.utime(CHANGES)
        return True
    except FileNotFoundError:
        return False


def connect(**options):
    kind = RedisCluster if CLUSTERED else redis.Redis
    return kind(host=HOST, port=PORT, **TLS, **PATIENCE, **options)


@contextlib.contextmanager
def background(module, *arguments):
    """Runs a module's command line meanwhile. When it is ended it has nothing left to do, so nothing is waited for."""
    process = subprocess.Popen([sys.executable, "-m", module, *arguments])
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def check(condition, what):
    if not condition:
        raise SystemExit(f"not as expected: {what}")
