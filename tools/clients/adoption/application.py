# SPDX-License-Identifier: Apache-2.0
"""The application whose data is moved: it has keys, writes all the time, and remembers what was acknowledged."""

import functools
import itertools
import threading
import time

import redis

from shell import PATIENCE_SECONDS

# Enough hash tags to reach every shard.
TAGS = 16
EXPIRES_AT = 4_000_000_000


class Application:
    def __init__(self, address, keys, password=None, sentinel=None):
        self.address = address
        self.password = password
        self.primary = sentinel and redis.Sentinel([sentinel], sentinel_kwargs={"password": password}).master_for("mymaster", password=password)
        self.owners = {}
        self.keys = [{f"{{{tag}}}{n}": f"{n:0100}".encode() for n in range(tag, max(keys, TAGS), TAGS)} for tag in range(TAGS)]
        self.acknowledged = []
        self.pause = 0
        self.last_error = None
        for tag, values in enumerate(self.keys):
            self.call(tag, "MSET", *itertools.chain(*values.items()))
            self.call(tag, "SET", f"{{{tag}}}expires", "v", "EXAT", EXPIRES_AT)
        threading.Thread(target=self.write, daemon=True).start()
        self.await_writes()

    @functools.cache
    def server(self, address):
        return redis.Redis.from_url(f"redis://{address}", password=self.password)

    def call(self, tag, *command):
        """Follows redirections as a cluster client does, and after any other error begins again at the configured address."""
        route = (self.address, tag)
        for _ in range(5):
            try:
                return (self.primary or self.server(self.owners.get(route, route[0]))).execute_command(*command)
            except redis.RedisError as error:
                self.owners.pop(route, None)
                if not isinstance(error, redis.exceptions.MovedError):
                    raise
                self.owners[route] = str(error).split()[-1]
        raise redis.RedisError("too many redirections")

    def write(self):
        """Stays with one shard until it has answered, so the pause of any shard counts."""
        last = time.monotonic()
        for number in itertools.count():
            tag = len(self.acknowledged) % TAGS
            try:
                self.call(tag, "RPUSH", f"{{{tag}}}writes", number)
                now = time.monotonic()
                self.pause, last = max(self.pause, now - last), now
                self.acknowledged.append(number)
            except redis.RedisError as error:
                self.last_error = error
            time.sleep(0.005)

    def await_writes(self):
        wanted = len(self.acknowledged) + 10 * TAGS
        deadline = time.monotonic() + PATIENCE_SECONDS
        while len(self.acknowledged) < wanted:
            if time.monotonic() > deadline:
                raise SystemExit(f"the client cannot write: {self.last_error}")
            time.sleep(0.05)

    def check(self, program):
        """Checks that this program serves all data. Returns the longest pause since the last check, in seconds."""
        self.await_writes()
        pause = self.pause
        for tag, values in enumerate(self.keys):
            acknowledged = set(self.acknowledged[tag::TAGS])
            found = [int(number) for number in self.call(tag, "LRANGE", f"{{{tag}}}writes", 0, -1)]
            if lost := acknowledged - set(found):
                raise SystemExit(f"{len(lost)} acknowledged writes to {{{tag}}}writes are lost")
            if found != sorted(set(found)):
                raise SystemExit(f"{{{tag}}}writes has writes twice or out of order")
            if self.call(tag, "MGET", *values) != list(values.values()) or self.call(tag, "EXPIRETIME", f"{{{tag}}}expires") != EXPIRES_AT:
                raise SystemExit(f"keys with the tag {tag} have changed")
            if ("dunlin_version" in self.call(tag, "INFO", "server")) != (program == "dunlin-node"):
                raise SystemExit(f"keys with the tag {tag} are not served by {program}")
        self.await_writes()
        self.pause = 0
        return pause
