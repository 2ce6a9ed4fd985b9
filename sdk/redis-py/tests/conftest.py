# SPDX-License-Identifier: Apache-2.0
"""Starts a cluster of two primaries. The tag {b} is on the first, and {a} is on the second."""

import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any, cast

import pytest

from network import Network

if os.environ.get("WITHOUT_HIREDIS"):
    sys.modules["hiredis"] = cast(Any, None)

import redis

LAUNCHER = Path(__file__).parents[3] / "dunlin-node"


def _until_it_works(node: redis.Redis, *command: object) -> None:
    deadline = time.monotonic() + 120
    while True:
        try:
            node.execute_command(*command)
            return
        except redis.RedisError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.05)


def _free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        listeners = [
            stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)
        ]
        return [listener.getsockname()[1] for listener in listeners]


@pytest.fixture(scope="session")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[redis.Redis]]:
    ports = _free_ports(4)
    environment = {"DUNLIN_WARM_UP_MS": "0", "DUNLIN_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
    with ExitStack() as stack:
        for port, bus_port in zip(ports[:2], ports[2:], strict=True):
            options = (
                f"--bind 127.0.0.1 --port {port} --cluster-enabled yes --cluster-port {bus_port}"
            )
            command = [
                str(LAUNCHER),
                *options.split(),
                "--dir",
                str(tmp_path_factory.mktemp("node")),
            ]
            process = stack.enter_context(subprocess.Popen(command, env=os.environ | environment))
            stack.callback(process.kill)
        nodes = [stack.enter_context(redis.Redis("127.0.0.1", port)) for port in ports[:2]]
        _until_it_works(nodes[0], "CLUSTER ADDSLOTSRANGE", 0, 8191)
        _until_it_works(nodes[1], "CLUSTER ADDSLOTSRANGE", 8192, 16383)
        nodes[0].execute_command("CLUSTER MEET", "127.0.0.1", ports[1], ports[3])
        for node, tag in zip(nodes, ("{b}", "{a}"), strict=True):
            _until_it_works(node, "ONCE", "ID", "ready", "DEL", tag)
        yield nodes


@pytest.fixture(scope="session")
def proxies(nodes: list[redis.Redis]) -> Network:
    return Network([node.get_connection_kwargs()["port"] for node in nodes])


@pytest.fixture
def network(proxies: Network) -> Iterator[Network]:
    proxies.reset()
    yield proxies
    assert not proxies.faults, "some faults have not happened"
