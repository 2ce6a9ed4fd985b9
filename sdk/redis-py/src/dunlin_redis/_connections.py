# SPDX-License-Identifier: Apache-2.0
"""Connections that put ids on the wire, and note which requests have lost their replies."""

import functools
import math
from collections.abc import Iterable, Sequence
from typing import Any

import redis.asyncio.connection
import redis.connection
from redis import exceptions

from ._calls import Name, Request, attempting
from ._commands import Args
from ._errors import lacks_once
from ._subclasses import subclass


class _Wire:
    """The requests of one connection. Thread: the one that holds the connection."""

    def __init__(self) -> None:
        self.packed: list[Request] = []
        self.sent: Sequence[Request] = ()
        self.block_seconds = 0.0

    def wrap(self, args: Args) -> Args:
        call = attempting.get()
        if isinstance(args[0], Name):
            request = args[0].request
        elif call and call.transaction and args[0] == "EXEC":
            request = call.transaction
        else:
            return args
        self.packed.append(request)
        return (*request.prefix(args), *args[0].split(), *args[1:])

    def take_packed(self) -> list[Request]:
        packed, self.packed = self.packed, []
        return packed

    def expect(self, requests: Sequence[Request]) -> None:
        self.sent = requests
        self.block_seconds = sum(request.block_seconds for request in requests)
        for request in requests:
            request.sent = True

    def lose_replies(self) -> None:
        for request in self.sent:
            request.may_have_run = True
        self.expect(())

    def read_timeout(self, socket_timeout: float | None) -> float | None:
        if socket_timeout is None or self.block_seconds == math.inf:
            return None
        return socket_timeout + self.block_seconds

    def is_stuck_in_multi(self, error: Exception) -> bool:
        """A server without ONCE takes it for one more command of the transaction."""
        call = attempting.get()
        if not (call and call.transaction and lacks_once(error)):
            return False
        self.expect(())
        return True


class _Connection(redis.connection.AbstractConnection):
    @functools.cached_property
    def _wire(self) -> _Wire:
        return _Wire()

    def pack_command(self, *args: Any) -> Any:
        return self.pack_commands([args])

    def pack_commands(self, commands: Iterable[Args]) -> Any:
        return super().pack_commands(map(self._wire.wrap, commands))

    def send_command(self, *args: Any, **options: Any) -> None:
        self.send_packed_command(self.pack_command(*args), options.get("check_health", True))

    def send_packed_command(self, command: Any, check_health: bool = True) -> None:
        requests = self._wire.take_packed()
        # Connecting and the health check send commands too, so they come first.
        if requests and not self.is_connected:
            self.connect()
        if requests and check_health:
            self.check_health()
        self._wire.expect(requests)
        super().send_packed_command(command, check_health and not requests)

    def read_response(self, *args: Any, **options: Any) -> Any:
        if self._wire.block_seconds:
            options.setdefault("timeout", self._wire.read_timeout(self.socket_timeout))
        try:
            return super().read_response(*args, **options)
        except exceptions.ResponseError as error:
            if self._wire.is_stuck_in_multi(error):
                self.disconnect()
            raise

    def disconnect(self, *args: Any, **options: Any) -> None:
        self._wire.lose_replies()
        super().disconnect(*args, **options)


class _AsyncConnection(redis.asyncio.connection.AbstractConnection):
    @functools.cached_property
    def _wire(self) -> _Wire:
        return _Wire()

    def pack_command(self, *args: Any) -> list[bytes]:
        return super().pack_command(*self._wire.wrap(args))

    async def send_packed_command(self, command: Any, check_health: bool = True) -> None:
        requests = self._wire.take_packed()
        if requests and not self.is_connected:
            await self.connect()
        if requests and check_health:
            await self.check_health()
        self._wire.expect(requests)
        await super().send_packed_command(command, check_health and not requests)

    async def read_response(self, *args: Any, **options: Any) -> Any:
        # With its argument `timeout`, this method would return None instead of failing.
        usual_timeout = self.socket_timeout
        self.socket_timeout = self._wire.read_timeout(usual_timeout)
        try:
            return await super().read_response(*args, **options)
        except exceptions.ResponseError as error:
            if self._wire.is_stuck_in_multi(error):
                await self.disconnect()
            raise
        finally:
            self.socket_timeout = usual_timeout

    async def disconnect(self, *args: Any, **options: Any) -> None:
        self._wire.lose_replies()
        await super().disconnect(*args, **options)


def sending_ids(connection_class: type) -> type:
    """A subclass that sends other clients' commands unchanged, so a pool can be shared."""
    sync = issubclass(connection_class, redis.connection.AbstractConnection)
    return subclass(connection_class, _Connection if sync else _AsyncConnection)


def adapt_pool(pool: Any) -> None:
    """Takes any connection pool, or a node of the asyncio cluster client."""
    pool.connection_class = sending_ids(pool.connection_class)
    # No public method lists the connections that exist already.
    for attribute in ("_connections", "_available_connections", "_in_use_connections"):
        for pooled in getattr(pool, attribute, ()):
            # With client-side caching, the pool contains proxies.
            connection = getattr(pooled, "_conn", pooled)
            connection.__class__ = sending_ids(connection.__class__)
