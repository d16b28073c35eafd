"""Sends and receives bytes over a socket, with or without TLS.

The socket never blocks, and TLS works on buffers. So the same code serves threads, gevent and event loops, and
closing a socket in a forked process sends nothing to the peer.
"""

import os
import socket
import ssl
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ._endpoint import MAX_SILENCE
from ._failure import Failure
from ._interrupts import raise_interrupt
from ._runtime import AddressInfo, Runtime, current_process

_CHUNK_BYTES = 1 << 16


@dataclass(frozen=True)
class Patience:
    """How long a channel waits for its peer."""

    max_silence: float
    deadline: float
    on_silence: Callable[[], object] = lambda: None
    """Is called after each `MAX_SILENCE` of a longer wait."""


class Channel:
    """Its methods raise a `Failure` for each error of the network."""

    def __init__(self, url: str, address: AddressInfo, runtime: Runtime, patience: Patience) -> None:
        self.url = url
        self.address = address
        self.patience = patience
        self._runtime = runtime
        self._process = current_process()
        self._own_address: object = None
        try:
            self._socket = runtime.new_socket(address)
        except OSError as error:
            raise self._failure(error) from None

    async def open(self) -> None:
        self._socket.setblocking(False)
        self._try(self._socket.setsockopt, socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._try(self._socket.connect, self.address[4])
        self._own_address = self._try(self._socket.getsockname)
        await self._wait(to_write=True)
        if code := self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise Failure(self.url, os.strerror(code))

    async def send(self, data: bytes) -> None:
        rest = memoryview(data)
        while rest := rest[self._try(self._socket.send, rest) or 0 :]:
            await self._wait(to_write=True)

    async def receive(self) -> bytes:
        """Returns no bytes at the end of the stream."""
        while True:
            await self._wait(to_write=False)
            if (data := self._try(self._socket.recv, _CHUNK_BYTES)) is not None:
                return data

    def is_quiet(self) -> bool:
        """Whether the peer has neither sent anything nor closed the connection."""
        try:
            return self._try(self._socket.recv, 1) is None
        except Failure:
            return False

    def shut_down(self) -> None:
        """Ends a wait for the peer. May be called from any thread."""
        if self._process == current_process():
            with suppress(Failure):  # it is closed already
                self._try(self._socket.shutdown, socket.SHUT_RDWR)

    def close(self) -> None:
        if self._process == current_process() or self._has_own_descriptor():
            self._socket.close()
        else:
            self._socket.detach()

    def _has_own_descriptor(self) -> bool:
        """A daemon closes all descriptors after its fork, so the number may now belong to another file."""
        try:
            return bool(self._try(self._socket.getsockname) == self._own_address)
        except Failure:
            return False

    async def _wait(self, *, to_write: bool) -> None:
        end = min(time.monotonic() + self.patience.max_silence, self.patience.deadline)
        while (seconds := end - time.monotonic()) > 0:
            is_ready = await self._runtime.wait_for_socket(self._socket, min(seconds, MAX_SILENCE), to_write=to_write)
            if self._process != current_process():  # a fork copies greenlets in the middle of their calls
                raise Failure(self.url, "the connection belongs to the parent process")
            if is_ready:
                return
            self.patience.on_silence()
        raise Failure(self.url, "timed out", is_silence=True)

    def _try[T](self, operation: Callable[..., T], *arguments: Any) -> T | None:
        """Returns None if the operation would have to wait."""
        try:
            return operation(*arguments)
        except (BlockingIOError, ssl.SSLWantReadError) as error:
            raise_interrupt(error)
            return None
        except OSError as error:
            raise self._failure(error) from None

    def _failure(self, error: OSError) -> Failure:
        raise_interrupt(error)
        return Failure(self.url, str(error))


class TlsChannel(Channel):
    async def shake_hands(self, context: ssl.SSLContext, name: str) -> None:
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=name)
        while not self._try(self._continue_handshake):
            await super().send(self._outgoing.read())
            if not await self._fill():
                raise Failure(self.url, "the connection was closed during the TLS handshake")
        await super().send(self._outgoing.read())

    async def send(self, data: bytes) -> None:
        self._try(self._tls.write, data)
        await super().send(self._outgoing.read())

    async def receive(self) -> bytes:
        while True:
            is_buffered = self._incoming.pending or self._tls.pending()
            if is_buffered and (data := self._try(self._tls.read, _CHUNK_BYTES)) is not None:
                return data
            if not await self._fill():
                return b""

    def is_quiet(self) -> bool:
        return not self._incoming.pending and super().is_quiet()

    def _continue_handshake(self) -> bool:
        self._tls.do_handshake()
        return True

    async def _fill(self) -> bool:
        """Returns False at the end of the stream."""
        data = await super().receive()
        self._incoming.write(data)
        return bool(data)
