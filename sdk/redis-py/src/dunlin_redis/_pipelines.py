# SPDX-License-Identifier: Apache-2.0
"""One view of the library's four pipeline classes. Those of clusters hide their state."""

from collections.abc import Sequence
from typing import Any

from ._commands import Command


class PipelineView:
    def __init__(self, pipeline: Any) -> None:
        self._pipeline = pipeline
        self._strategy = getattr(pipeline, "_execution_strategy", None)

    @property
    def watching(self) -> bool:
        if self._strategy is None:
            return bool(self._pipeline.watching)
        return bool(getattr(self._strategy, "_watch_acknowledged", False))

    @property
    def transaction_strategy(self) -> Any:
        """In a cluster, the object that sends WATCH and the commands between it and MULTI."""
        return self._strategy if hasattr(self._strategy, "_immediate_execute_command") else None

    @property
    def is_transaction(self) -> bool:
        pipeline = self._pipeline
        if self._strategy is not None:
            return self.transaction_strategy is not None
        # The asyncio class has another name for it, and inherits a method `transaction`.
        requested = getattr(pipeline, "is_transaction", pipeline.transaction)
        return bool(requested or pipeline.explicit_transaction)

    def commands(self) -> list[Command]:
        if self._strategy is None:
            return list(self._pipeline.command_stack)
        return [
            (queued.args, dict(queued.options if hasattr(queued, "options") else queued.kwargs))
            for queued in self._strategy._command_queue
        ]

    def rename(self, commands: Sequence[Command]) -> None:
        """Replaces the queued commands with the same ones under names that carry requests."""
        if self._strategy is None:
            self._pipeline.command_stack = list(commands)
            return
        for queued, (args, _) in zip(self._strategy._command_queue, commands, strict=True):
            queued.args = args

    def scripts(self) -> set[Any]:
        return set(self._pipeline.scripts) if self._strategy is None else set()

    def fill(self, commands: Sequence[Command], scripts: set[Any]) -> None:
        for args, options in commands:
            self._pipeline.execute_command(*args, **options)
        if scripts:
            self._pipeline.scripts.update(scripts)
