# SPDX-License-Identifier: Apache-2.0
"""Proxies that apply faults to the next requests that contain ONCE."""

import select
import socket
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from enum import Enum, auto


class Fault(Enum):
    NONE = auto()
    LOSE_REQUEST = auto()
    LOSE_REPLY = auto()
    # The node answers as one that has no ONCE.
    HIDE_ONCE = auto()


class Network:
    def __init__(self, node_ports: list[int]) -> None:
        self.reset()
        self._proxy_ports = {port: self._listen(port) for port in node_ports}

    def reset(self) -> None:
        self.faults: deque[Fault] = deque()
        self.always = Fault.NONE
        self.after_loss: Callable[[], object] = lambda: None

    def plan(self, *faults: Fault) -> None:
        assert not self.faults, "the earlier faults have not happened"
        self.faults.extend(faults)

    def remap(self, address: tuple[str, int]) -> tuple[str, int]:
        return address[0], self._proxy_ports.get(address[1], address[1])

    def _listen(self, node_port: int) -> int:
        listener = socket.create_server(("127.0.0.1", 0))

        def accept() -> None:
            while True:
                client, _ = listener.accept()
                threading.Thread(target=self._relay, args=(client, node_port), daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return int(listener.getsockname()[1])

    def _fault_for(self, request: bytes) -> Fault:
        if b"\r\nONCE\r\n" not in request:
            return Fault.NONE
        try:
            return self.faults.popleft()
        except IndexError:
            return self.always

    def _relay(self, client: socket.socket, node_port: int) -> None:
        with suppress(OSError), client, socket.create_connection(("127.0.0.1", node_port)) as node:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            fault = Fault.NONE
            while data := (source := select.select([client, node], [], [])[0][0]).recv(1 << 16):
                if source is client:
                    # A request may come in several pieces.
                    if fault is not Fault.LOSE_REPLY:
                        fault = self._fault_for(data)
                    if fault is Fault.LOSE_REQUEST:
                        return
                    hide = fault is Fault.HIDE_ONCE
                    node.sendall(data.replace(b"ONCE", b"ONCX") if hide else data)
                elif fault is Fault.LOSE_REPLY:
                    self.after_loss()
                    return
                else:
                    client.sendall(data.replace(b"ONCX", b"ONCE"))
