# SPDX-License-Identifier: Apache-2.0
"""What kind of command the application has sent, according to the node's COMMAND INFO."""

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any

from redis.utils import str_if_bytes

type Args = Sequence[Any]
type Command = tuple[Args, dict[str, Any]]

_SCRIPTS = frozenset({"eval", "evalsha", "fcall"})
# The library sends some of these for the application, and a failover must not fail them.
_HARMLESS = frozenset({"script|exists", "script|load", "time", "watch"})
_TIMEOUT_POSITIONS = {
    "blmove": 5,
    "blmovem": 5,
    "blmpop": 1,
    "blpop": -1,
    "brpop": -1,
    "brpoplpush": 3,
    "bzmpop": 1,
    "bzpopmax": -1,
    "bzpopmin": -1,
}


class Effect(Enum):
    READ = auto()
    WRITE = auto()
    OTHER = auto()


@dataclass(frozen=True, slots=True)
class Kind:
    effect: Effect
    has_keys: bool


OTHER = Kind(Effect.OTHER, has_keys=False)
QUERY = Kind(Effect.READ, has_keys=False)


def _word(argument: object) -> str:
    return (argument.decode("latin-1") if isinstance(argument, bytes) else str(argument)).lower()


def _name(args: Args) -> str:
    return _word(args[0]).partition(" ")[0]


def block_seconds(args: Args) -> float:
    """For how long the command may wait on the node."""
    name = _name(args)
    try:
        if name in _TIMEOUT_POSITIONS:
            return max(float(args[_TIMEOUT_POSITIONS[name]]), 0) or math.inf
        if name in ("wait", "waitaof"):
            return max(float(args[-1]), 0) / 1000 or math.inf
        if name in ("xread", "xreadgroup"):
            options = [_word(argument) for argument in args[4 if name == "xreadgroup" else 1 :]]
            position = options.index("block", 0, options.index("streams"))
            return max(float(options[position + 1]), 0) / 1000 or math.inf
    except IndexError, TypeError, ValueError:
        # Either there is no BLOCK, or the node will report the wrong arguments.
        return 0
    return 0


class CommandTable:
    """Contains only commands that the node has, which bounds it. Thread: any."""

    def __init__(self) -> None:
        self._kinds: dict[str, Kind] = {}
        self._containers: set[str] = set()

    def missing(self, commands: Iterable[Command]) -> list[str]:
        return list({_name(args) for args, _ in commands}.difference(self._kinds))

    def learn(self, command_info: Iterable[Any]) -> None:
        for info in filter(None, command_info):
            name = str_if_bytes(info[0])
            flags = {str_if_bytes(flag) for flag in info[2]}
            # Other threads take a name in _kinds to be complete, so that comes last.
            if subcommands := info[9:] and info[9]:
                self.learn(subcommands)
                self._containers.add(name)
            if "admin" in flags or name == "migrate":
                effect = Effect.OTHER
            elif "write" in flags or name in _SCRIPTS:
                effect = Effect.WRITE
            elif "readonly" in flags or name in _HARMLESS:
                effect = Effect.READ
            else:
                effect = Effect.OTHER
            self._kinds[name] = Kind(effect, info[3] > 0 or "movablekeys" in flags)

    def kind(self, args: Args) -> Kind:
        name = _name(args)
        if name in self._containers:
            words = " ".join(map(_word, args[:2])).split()
            name = "|".join(words[:2])
        if name in _SCRIPTS and len(args) > 2 and _word(args[2]) == "0":
            return Kind(Effect.WRITE, has_keys=False)
        return self._kinds.get(name, OTHER)
