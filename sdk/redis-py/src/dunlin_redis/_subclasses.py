# SPDX-License-Identifier: Apache-2.0
"""Turns an object of the library into one of a subclass, so that its type and state stay."""

import functools
from typing import Any

from ._calls import ClientState


@functools.cache
def subclass(base: type, mixin: type) -> type:
    return base if issubclass(base, mixin) else type(base.__name__, (mixin, base), {})


def extend(instance: Any, mixin: type) -> Any:
    instance.__class__ = subclass(instance.__class__, mixin)
    return instance


def extend_client(client: Any, mixin: type, state: ClientState) -> None:
    # The state is in the class, because `Redis.client()` makes another instance of that.
    base = client.__class__
    client.__class__ = type(base.__name__, (subclass(base, mixin),), {"_once": state})
