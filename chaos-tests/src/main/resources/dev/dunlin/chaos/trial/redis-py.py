# SPDX-License-Identifier: Apache-2.0
"""What LettuceWriter.java does, by redis-py as its documentation introduces it: redis-py.py HOST PORT PREFIX KEYS TIMEOUT FIRST"""
import os
import sys
import threading
import time
from pathlib import Path

from redis.cluster import RedisCluster
from redis.credentials import CredentialProvider

host, port, prefix, keys, timeout, number = sys.argv[1], int(sys.argv[2]), sys.argv[3], *map(int, sys.argv[4:7])
options = {"socket_timeout": timeout, "socket_connect_timeout": timeout} if timeout else {}
reading = threading.Event()
cluster = None
login = Path(os.environ["LOGIN"])


class PasswordFile(CredentialProvider):
    """Logs in as the user app, if there is one. The file is read for each new connection, because it may have been renewed."""

    def get_credentials(self):
        user, file = ("app", "app-password") if (login / "app-password").exists() else ("default", "password")
        return user, (login / file).read_text().splitlines()[0]


if (login / "password").exists():
    options.update(credential_provider=PasswordFile())
if (login / "ca.crt").exists():
    options.update(ssl=True, ssl_ca_certs=str(login / "ca.crt"))


def await_orders():
    if sys.stdin.readline():
        reading.set()
        sys.stdin.read()
    os._exit(0)


def commands():
    global cluster
    if cluster is None:
        cluster = RedisCluster(host=host, port=port, **options)
    return cluster


def say(*words):
    print(*words, flush=True)


def now_ms():
    return time.monotonic_ns() // 1_000_000


def number_of(value):
    return "-" if value is None else value.decode()


def describe(error):
    return (type(error).__name__ + ": " + str(error)).replace("\n", " ")


threading.Thread(target=await_orders, daemon=True).start()
while not reading.is_set():
    key = number % keys
    try:
        found = commands().set("%s:%d" % (prefix, key), number, get=True)
        say("ack", key, number, number_of(found), now_ms())
        time.sleep(0.005)
    except Exception as error:  # Every kind of error is an answer to tell.
        say("fail", key, number, now_ms(), describe(error))
        time.sleep(0.02)
    number += 1
for key in range(keys):
    while True:
        try:
            say("read", key, number_of(commands().get("%s:%d" % (prefix, key))), now_ms())
            break
        except Exception as error:
            say("fail", key, 0, now_ms(), describe(error))
            time.sleep(0.02)
os._exit(0)
