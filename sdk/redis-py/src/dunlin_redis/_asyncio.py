# SPDX-License-Identifier: Apache-2.0
"""Runs the calls of the asyncio clients, as `_sync` does for the others."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import Any, cast

import redis.asyncio

from ._calls import Call, ClientState, attempting, is_nested
from ._commands import Command
from ._connections import adapt_pool, sending_ids
from ._pipelines import PipelineView
from ._subclasses import extend, extend_client


def install(client: redis.asyncio.Redis | redis.asyncio.RedisCluster, state: ClientState) -> None:
    if isinstance(client, redis.asyncio.RedisCluster):
        for node in (*client.get_nodes(), *client.nodes_manager.startup_nodes.values()):
            adapt_pool(node)
        options: dict[str, Any] = client.get_connection_kwargs()
        options["connection_class"] = sending_ids(options["connection_class"])
    else:
        adapt_pool(client.connection_pool)
    extend_client(client, _Client, state)


async def _run(call: Call, attempt: Callable[[list[Command]], Awaitable[list[Any]]]) -> Call:
    while True:
        try:
            with attempting.set(call):
                replies = await attempt(call.to_send())
        except Exception as error:
            call.failed(error, time.monotonic())
        else:
            call.answered(replies, time.monotonic())
        if call.done:
            return call
        await asyncio.sleep(call.pause_seconds)


async def _run_one(call: Call, send: Callable[..., Any]) -> Any:
    async def attempt(commands: list[Command]) -> list[Any]:
        return [await send(*args, **options) for args, options in commands]

    return (await _run(call, attempt)).reply()


class _Client:
    _once: ClientState

    async def execute_command(self, *args: Any, **options: Any) -> Any:
        send = cast(Any, super()).execute_command
        if is_nested(self._once):
            return await send(*args, **options)
        return await _run_one(await self._new_call([(args, options)]), send)

    def pipeline(self, *args: Any, **options: Any) -> Any:
        pipeline = cast(Any, super()).pipeline(*args, **options)
        extend(pipeline, _Pipeline)._client = self
        if (strategy := PipelineView(pipeline).transaction_strategy) is not None:
            extend(strategy, _TransactionStrategy)
        return pipeline

    async def _new_call(self, commands: list[Command], **how: Any) -> Call:
        state = self._once
        send = cast(Any, super()).execute_command
        if names := state.commands.missing(commands):
            state.commands.learn(await _run_one(Call.query(state, "COMMAND INFO", *names), send))
        call = Call(state, commands, **how)
        if call.needs_time:
            try:
                state.sessions.learn_time(await _run_one(Call.query(state, "TIME"), send))
            except redis.exceptions.NoPermissionError as denied:
                state.sessions.learn_time(denied)
        return call


class _Pipeline:
    _client: _Client

    async def immediate_execute_command(self, *args: Any, **options: Any) -> Any:
        return await self._send_now(cast(Any, super()).immediate_execute_command, (args, options))

    async def _send_now(self, send: Callable[..., Any], command: Command) -> Any:
        if is_nested(self._client._once):
            return await send(*command[0], **command[1])
        # After a failure nothing is watched, so the application must not go on to its EXEC.
        watching = PipelineView(self).watching
        call = await self._client._new_call([command], pinned=watching, retries=not watching)
        return await _run_one(call, send)

    async def execute(self, raise_on_error: bool = True, *args: Any, **options: Any) -> Any:
        execute = cast(Any, super()).execute
        view = PipelineView(self)
        queued, scripts, transaction = view.commands(), view.scripts(), view.is_transaction
        if not queued or is_nested(self._client._once):
            return await execute(raise_on_error, *args, **options)

        async def attempt(commands: list[Command]) -> Any:
            try:
                if call.is_first_attempt:
                    view.rename(commands)
                    return await execute(False, *args, **options)
            finally:
                await cast(Any, self).reset()
            async with self._client.pipeline(transaction) as again:
                PipelineView(again).fill(commands, scripts)
                return await again.execute(False, *args, **options)

        try:
            call = await self._client._new_call(
                queued, transaction=transaction, pinned=view.watching
            )
        except BaseException:
            await cast(Any, self).reset()
            raise
        return (await _run(call, attempt)).replies(raise_on_error)


class _TransactionStrategy:
    _pipe: _Pipeline

    async def _immediate_execute_command(self, *args: Any, **options: Any) -> Any:
        return await self._pipe._send_now(
            cast(Any, super())._immediate_execute_command, (args, options)
        )
