# SPDX-License-Identifier: Apache-2.0
"""What an error says about a request."""

from redis import exceptions

CLOCK_CODES = frozenset({"IDAHEAD", "RECEIPTGONE"})
_TEMPORARY_CODES = frozenset(
    {"CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOREPLICAS", "READONLY", "TRYAGAIN"}
)
_REDIRECT_CODES = frozenset({"ASK", "MOVED"})
_REFUSAL_CODES = (
    CLOCK_CODES
    | _TEMPORARY_CODES
    | _REDIRECT_CODES
    | {"BUSY", "EXECABORT", "MISCONF", "NOPERM", "NORECEIPTS", "NOSCRIPT", "OOM", "UNBLOCKED"}
)
_REFUSED_LOGIN = (exceptions.AuthenticationError, exceptions.AuthorizationError)
_TEMPORARY = (
    exceptions.ConnectionError,
    exceptions.TimeoutError,
    exceptions.ClusterError,
    exceptions.SlotNotCoveredError,
    exceptions.RedisClusterUnreachableError,
)
# redis-py has no class for these failures of a topology refresh.
_TEMPORARY_TEXTS = ("All slots are not covered", "startup_nodes could not agree")


class UnknownOutcomeError(exceptions.RedisError):
    """The write has run once or not at all. `__cause__` is the error that ended the retries."""

    def __init__(self, request_id: str | bytes) -> None:
        super().__init__(request_id)
        self.request_id = request_id

    def __str__(self) -> str:
        return (
            f"the write with the id {self.request_id!r} may or may not have run; "
            f"check the data before you repeat it. Cause: {self.__cause__}"
        )


def code_of(error: Exception) -> str | None:
    """The first word of an error reply, or of the reason for which EXEC was refused."""
    if not isinstance(error, exceptions.ResponseError):
        return None
    if error.status_code == "EXECABORT":
        return str(error).partition("because of: ")[2].partition(" ")[0] or "EXECABORT"
    return error.status_code


def node_time_ms(clock_error: Exception) -> int | None:
    """None if the error is a script's own, and only looks like one of the node's."""
    return next((int(word) for word in str(clock_error).split() if word.isdecimal()), None)


def lacks_once(error: BaseException) -> bool:
    return isinstance(error, exceptions.ResponseError) and "unknown command 'ONCE'" in str(error)


def is_temporary(error: Exception, cluster: bool) -> bool:
    if isinstance(error, _REFUSED_LOGIN):
        return False
    if isinstance(error, exceptions.RedisClusterException) and str(error).startswith(
        _TEMPORARY_TEXTS
    ):
        return True
    code = code_of(error)
    return (
        isinstance(error, _TEMPORARY)
        or code in _TEMPORARY_CODES
        or (cluster and code in _REDIRECT_CODES)
    )


def is_reply_of_command(error: Exception) -> bool:
    """Whether the command itself gave this error. A refusal says nothing of earlier attempts."""
    return (
        isinstance(error, exceptions.ResponseError)
        and code_of(error) not in _REFUSAL_CODES
        and not lacks_once(error)
    )
