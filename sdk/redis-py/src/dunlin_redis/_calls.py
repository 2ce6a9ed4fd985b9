# SPDX-License-Identifier: Apache-2.0
"""The rules for retries. They do no I/O, so sync and asyncio clients share them."""

import math
from collections.abc import Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, Self

from redis import exceptions
from redis.utils import command_text, str_if_bytes, truncate_text

from . import _errors
from ._commands import QUERY, Args, Command, CommandTable, Effect, Kind, block_seconds
from ._ids import SequenceId, Sessions, own_id

_FIRST_PAUSE_SECONDS = 0.01
_MAX_PAUSE_SECONDS = 0.2


@dataclass(frozen=True)
class ClientState:
    cluster: bool
    retry_seconds: float
    commands: CommandTable = field(default_factory=CommandTable)
    sessions: Sessions = field(default_factory=Sessions)


class Request:
    """A command or a transaction, through all its attempts."""

    def __init__(self, state: ClientState, kinds: Sequence[Kind], args: Args, pinned: bool) -> None:
        self._state = state
        self._size = len(args)
        self._ids: dict[str, SequenceId] = {}
        # After WATCH, a new connection watches nothing, so a request can only be fetched.
        self._pinned = pinned
        self._error_before_fetch: Exception | None = None
        writes = [kind for kind in kinds if kind.effect is Effect.WRITE]
        self._block = own_id.get() if writes else None
        if self._block and self._block.has_run:
            raise exceptions.DataError(
                "with_id names one write, and that has run; give the next one an id of its own"
            )
        self.own_id = self._block.value if self._block else None
        # A cluster has no slot for the receipt of a write without keys.
        self.has_id = self.own_id is not None or any(
            kind.has_keys or not state.cluster for kind in writes
        )
        self._repeatable = self.has_id or all(kind.effect is Effect.READ for kind in kinds)
        self.has_keys = any(kind.has_keys for kind in kinds)
        self.block_seconds = block_seconds(args)
        self.sent = False
        self.may_have_run = False

    def prefix(self, args: Args) -> tuple[str | bytes, ...]:
        """What goes before `args` on the wire."""
        if not self.has_id:
            return ()
        fetch = () if self._error_before_fetch is None else ("FETCH",)
        if self.own_id is not None:
            return ("ONCE", b"ID", self.own_id, *fetch)
        # The library splits MSET and the like by slot, and each part needs an id of its own.
        part = "" if len(args) == self._size else repr(args[1:3])
        if part not in self._ids:
            self._ids[part] = self._state.sessions.take()
        return ("ONCE", b"SEQ", str(self._ids[part]).encode(), *fetch)

    def settle(self, outcome: object, expired: bool) -> object:
        """Returns the result for the application, or `_RETRY`."""
        if not isinstance(outcome, Exception):
            return self._known(outcome)
        code = _errors.code_of(outcome)
        fetching = self._error_before_fetch is not None
        if fetching and code == "NOTRUN":
            return self._known(self._error_before_fetch)
        if code in _errors.CLOCK_CODES and self._ids:
            return self._settle_clock_error(outcome, expired)
        if not expired and self._repeatable:
            temporary = _errors.is_temporary(outcome, self._state.cluster)
            if temporary and (fetching or not self._pinned):
                return _RETRY
            if self.has_id and self.may_have_run and not fetching:
                # The error says nothing about the earlier attempt. FETCH does, and also stops it
                # from running later, so that the caller may repeat it, as after NOSCRIPT.
                self._error_before_fetch = outcome
                return _RETRY
        if self.has_id and self.may_have_run and not _errors.is_reply_of_command(outcome):
            return self._unknown(outcome)
        if _errors.lacks_once(outcome):
            return exceptions.ResponseError(
                "this server has no request ids, so the write has not run; exactly_once needs "
                f"a Dunlin newer than 2.0.0 on all nodes ({outcome})"
            )
        return self._known(outcome)

    def _settle_clock_error(self, error: Exception, expired: bool) -> object:
        node_unix_ms = _errors.node_time_ms(error)
        if node_unix_ms is None:
            return self._known(error)
        self._state.sessions.set_time(node_unix_ms)
        if self.may_have_run or len(self._ids) > 1:
            return self._unknown(error)
        # Each attempt with this id was refused, so another id cannot run the write twice.
        self._ids.clear()
        if self._pinned:
            return exceptions.WatchError(f"the write has not run: {error}")
        return error if expired else _RETRY

    def _known(self, result: object) -> object:
        if self._block and not isinstance(result, Exception):
            self._block.has_run = True
        while self._ids:
            self._state.sessions.give_back(self._ids.popitem()[1])
        return result

    def _unknown(self, cause: Exception) -> _errors.UnknownOutcomeError:
        """Keeps the sessions out of use, so that their receipts stay on the node."""
        error = _errors.UnknownOutcomeError(self.own_id or ",".join(map(str, self._ids.values())))
        error.__cause__ = cause
        return error


_RETRY = object()


class Name(str):
    """A command's name that carries its request.

    The library routes, resends and parses by this name as usual. Only the connection adds ONCE.
    """

    request: Request

    @classmethod
    def of(cls, args: Args, request: Request) -> tuple[Self, *tuple[Any, ...]]:
        name = cls(str_if_bytes(args[0]))
        name.request = request
        return (name, *args[1:])

    def encode(self, *args: Any, **kwargs: Any) -> bytes:
        # Only the packer of a connection that would leave out the id passes no encoding.
        if self.request.has_id and not args and not kwargs:
            raise exceptions.DataError(
                "this connection cannot send request ids; call exactly_once right after you "
                "create the client, and do not replace its connection pool"
            )
        return super().encode(*args, **kwargs)


class Call:
    """A command, pipeline or transaction of the application. Thread: that of its caller."""

    def __init__(
        self,
        state: ClientState,
        commands: Sequence[Command],
        *,
        transaction: bool = False,
        pinned: bool = False,
        retries: bool = True,
        kind: Kind | None = None,
    ) -> None:
        self.state = state
        self._commands = commands
        kinds = [kind or state.commands.kind(args) for args, _ in commands]
        self.transaction = Request(state, kinds, ["EXEC"], pinned) if transaction else None
        if self.transaction:
            self._requests = [self.transaction]
        else:
            self._requests = [
                Request(state, [kind], args, pinned)
                for kind, (args, _) in zip(kinds, commands, strict=True)
            ]
        if sum(request.own_id is not None for request in self._requests) > 1:
            raise exceptions.DataError(
                "with_id names one write, but this pipeline has several; use a transaction"
            )
        self._results: list[Any] = [_RETRY] * len(self._requests)
        self._pending = list(range(len(self._requests)))
        self._raised: Exception | None = None
        self._deadline = None if retries else -math.inf
        self.is_first_attempt = True
        self.pause_seconds = _FIRST_PAUSE_SECONDS / 2

    @classmethod
    def query(cls, state: ClientState, *args: str) -> Self:
        """A question of the package itself, which any node can answer."""
        options = {"target_nodes": "random"} if state.cluster else {}
        return cls(state, [(args, options)], kind=QUERY)

    @property
    def needs_time(self) -> bool:
        return not self.state.sessions.has_time and any(
            request.has_id and request.own_id is None for request in self._requests
        )

    @property
    def done(self) -> bool:
        return not self._pending

    def to_send(self) -> list[Command]:
        if self.transaction:
            return [(args, dict(options)) for args, options in self._commands]
        return [self._command(index) for index in self._pending]

    def _command(self, index: int) -> Command:
        request = self._requests[index]
        args, options = self._commands[index]
        options = dict(options)
        if request.has_keys and not self.is_first_attempt:
            # The library names the node for DEL and others, and that node may be lost.
            options.pop("target_nodes", None)
        return Name.of(args, request), options

    def answered(self, replies: list[Any], now: float) -> None:
        """Takes one reply or error for each command of `to_send`."""
        self._raised = None
        self._settle([replies] if self.transaction else replies, now)

    def failed(self, error: Exception, now: float) -> None:
        if len(self._pending) > 1:
            # The library has dropped the replies that it had.
            for index in self._pending:
                request = self._requests[index]
                request.may_have_run |= request.sent
        self._raised = error
        self._settle([error] * len(self._pending), now)

    def _settle(self, outcomes: list[Any], now: float) -> None:
        # The time counts from the first failure, because a blocking pop may wait for longer.
        if self._deadline is None:
            self._deadline = now + self.state.retry_seconds
        for index, outcome in zip(self._pending, outcomes, strict=True):
            self._results[index] = self._requests[index].settle(outcome, now >= self._deadline)
        self._pending = [index for index in self._pending if self._results[index] is _RETRY]
        self.is_first_attempt = False
        self.pause_seconds = min(self.pause_seconds * 2, _MAX_PAUSE_SECONDS)

    def reply(self) -> Any:
        """The result of a single command, or of EXEC."""
        if isinstance(self._results[0], Exception):
            raise self._results[0]
        return self._results[0]

    def replies(self, raise_on_error: bool) -> list[Any]:
        """The result of a pipeline or a transaction, with errors as the library reports them."""
        replies: list[Any] = self.reply() if self.transaction else self._results
        if self._raised and all(reply is self._raised for reply in replies):
            raise self._raised
        if not raise_on_error:
            return replies
        for reply in replies:
            if isinstance(reply, _errors.UnknownOutcomeError):
                raise reply
        for index, reply in enumerate(replies):
            if isinstance(reply, Exception):
                text = truncate_text(command_text(self._commands[index][0]))
                reply.args = (f"Command # {index + 1} ({text}) of pipeline caused error: {reply}",)
                raise reply
        return replies


attempting: ContextVar[Call | None] = ContextVar("dunlin_redis.attempting", default=None)


def is_nested(state: ClientState) -> bool:
    """Whether the library calls its own client, as it does for redirects in a pipeline."""
    call = attempting.get()
    return call is not None and call.state is state
