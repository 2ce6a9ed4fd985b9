# SPDX-License-Identifier: Apache-2.0
"""Request ids: those that the package makes, and those of the application."""

import os
import secrets
import threading
import time
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

MAX_IDLE_SESSIONS = 16_384
MAX_ID_BYTES = 256


@dataclass(slots=True)
class OwnId:
    """The id of one `with_id` block."""

    value: bytes
    has_run: bool = False


own_id: ContextVar[OwnId | None] = ContextVar("dunlin_redis.own_id", default=None)
# Set by `exactly_once`, because any other client would ignore the id.
has_client = threading.Event()


@contextmanager
def with_id(request_id: str | bytes) -> Iterator[None]:
    """Gives the write or transaction that runs in this block an id of 1 to 256 bytes.

    A repeat with that id, also from another process, gets the first reply and does not run,
    for as long as the node keeps the receipt (a day by default).
    """
    if not isinstance(request_id, str | bytes):
        raise TypeError(f"an id must be str or bytes, not {type(request_id).__name__}")
    encoded = request_id.encode() if isinstance(request_id, str) else request_id
    if not 1 <= len(encoded) <= MAX_ID_BYTES:
        raise ValueError(f"an id must have 1 to {MAX_ID_BYTES} bytes, not {len(encoded)}")
    if not has_client.is_set():
        raise RuntimeError("with_id needs a client that has been passed to exactly_once")
    with own_id.set(OwnId(encoded)):
        yield


@dataclass(frozen=True, slots=True)
class SequenceId:
    session: str
    number: int
    unix_ms: int

    def __str__(self) -> str:
        return f"{self.session}:{self.number}:{self.unix_ms}"


class Sessions:
    """Makes ids with the nodes' time. A session has one request under way. Thread: any."""

    def __init__(self) -> None:
        self._last_ids: deque[SequenceId] = deque(maxlen=MAX_IDLE_SESSIONS)
        self._pid = os.getpid()
        self._offset_ms = 0
        self.has_time = False

    def set_time(self, node_unix_ms: int) -> None:
        """The reply has taken a while, so ids are a little behind, which is the safe side."""
        self._offset_ms = node_unix_ms - time.monotonic_ns() // 1_000_000
        self.has_time = True

    def learn_time(self, time_reply: object) -> None:
        """Takes the result of TIME. If that was refused, the local clock is the first guess."""
        if isinstance(time_reply, tuple):
            self.set_time(time_reply[0] * 1000 + time_reply[1] // 1000)
        else:
            self.set_time(time.time_ns() // 1_000_000)

    def take(self) -> SequenceId:
        if self._pid != os.getpid():
            # After a fork, the parent goes on using these sessions.
            self._last_ids.clear()
            self._pid = os.getpid()
        unix_ms = time.monotonic_ns() // 1_000_000 + self._offset_ms
        try:
            last = self._last_ids.pop()
        except IndexError:
            return SequenceId(secrets.token_urlsafe(12), 1, unix_ms)
        return SequenceId(last.session, last.number + 1, unix_ms)

    def give_back(self, answered: SequenceId) -> None:
        self._last_ids.append(answered)
