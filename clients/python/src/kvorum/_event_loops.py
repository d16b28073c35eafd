"""The runtimes of the async client: asyncio and trio."""

import asyncio
import socket
import sys
import weakref
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

import anyio
import anyio.lowlevel

from ._runtime import AddressInfo, Runtime, Signal, Work


def running_event_loop() -> Runtime:
    try:
        return _Asyncio(weakref.ref(asyncio.get_running_loop()))
    except RuntimeError:
        if "trio" not in sys.modules:
            raise
    lowlevel = sys.modules["trio"].lowlevel
    return _Trio(lowlevel.current_trio_token(), lowlevel.spawn_system_task)


class _EventLoop(Runtime):
    async def let_others_run(self) -> None:
        await anyio.lowlevel.checkpoint()

    async def wait_for_socket(self, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
        with anyio.move_on_after(seconds) as scope:
            await (anyio.wait_writable(sock) if to_write else anyio.wait_readable(sock))
        return not scope.cancelled_caught

    async def resolve(self, host: str, port: int, seconds: float) -> Sequence[AddressInfo]:
        with anyio.fail_after(seconds):
            return await anyio.getaddrinfo(host, port, type=socket.SOCK_STREAM)


@dataclass(frozen=True)
class _Asyncio(_EventLoop):
    """An application may drop a loop without closing it, so the client refers to a loop and its tasks only weakly.

    The loop keeps the client's tasks alive, because each of their waits has a timer.
    """

    loop: weakref.ref[asyncio.AbstractEventLoop]
    tasks: set[weakref.ref[asyncio.Task[None]]] = field(default_factory=set, compare=False)

    def signal(self) -> Signal:
        return _AsyncioSignal()

    def start(self, work: Work[None]) -> None:
        self.tasks.add(weakref.ref(asyncio.create_task(work()), self.tasks.discard))

    async def shield[T](self, work: Work[T]) -> T:
        """Avoids `asyncio.shield`, which logs an error if the work fails after a cancellation."""
        task = asyncio.create_task(work())
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError:
            with anyio.CancelScope(shield=True):
                await asyncio.gather(task, return_exceptions=True)
            raise
        return task.result()

    async def wait_for_socket(self, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
        """Waits for a signal, as the time limits of anyio may swallow a cancellation."""
        loop, descriptor, ready = asyncio.get_running_loop(), sock.fileno(), self.signal()
        add, remove = (loop.add_writer, loop.remove_writer) if to_write else (loop.add_reader, loop.remove_reader)
        try:
            add(descriptor, ready.set)
        except NotImplementedError:  # the default event loop of Windows
            return await super().wait_for_socket(sock, seconds, to_write=to_write)
        is_garbage = False
        try:
            return await ready.wait(seconds)
        except GeneratorExit:
            is_garbage = True  # a child may collect its copy of a loop, whose selector it shares with its parent
            raise
        finally:
            if not is_garbage:
                remove(descriptor)

    def call_soon(self, function: Callable[[], None]) -> bool:
        if not (loop := self.loop()):
            return False
        try:
            loop.call_soon_threadsafe(function)
        except RuntimeError:
            return False
        return True

    def when_dropped(self, function: Callable[[], None]) -> object:
        return weakref.ref(asyncio.get_running_loop(), lambda _: function())

    async def wait_for_background(self, seconds: float) -> None:
        if tasks := [task for reference in self.tasks.copy() if (task := reference())]:
            await asyncio.wait(tasks, timeout=seconds)


class _AsyncioSignal:
    """Its time limit cancels no task. Otherwise it could swallow a cancellation that comes at the same moment."""

    def __init__(self) -> None:
        self._is_set = False
        self._waiter: weakref.ref[asyncio.Future[None]] | None = None

    def set(self) -> None:
        self._is_set = True
        if self._waiter and (waiter := self._waiter()):
            _wake(waiter)

    async def wait(self, seconds: float) -> bool:
        if not self._is_set:
            loop = asyncio.get_running_loop()
            waiter = loop.create_future()
            self._waiter = weakref.ref(waiter)
            timer = loop.call_later(seconds, _wake, waiter)
            try:
                await waiter
            finally:
                timer.cancel()
        return self._is_set


def _wake(waiter: asyncio.Future[None]) -> None:
    if not waiter.done() and not waiter.get_loop().is_closed():
        waiter.set_result(None)


@dataclass(frozen=True)
class _Trio(_EventLoop):
    token: Any
    spawn_system_task: Callable[[Work[None]], object]

    def signal(self) -> Signal:
        return _TrioSignal()

    def start(self, work: Work[None]) -> None:
        self.spawn_system_task(work)

    async def shield[T](self, work: Work[T]) -> T:
        with anyio.CancelScope(shield=True):
            return await work()
        raise AssertionError("nothing cancels this scope")

    def call_soon(self, function: Callable[[], None]) -> bool:
        try:
            self.token.run_sync_soon(function)
        except RuntimeError:
            return False
        return True

    async def wait_for_background(self, seconds: float) -> None:
        """Trio cancels its system tasks when it ends."""


class _TrioSignal:
    def __init__(self) -> None:
        self._event = anyio.Event()

    def set(self) -> None:
        self._event.set()

    async def wait(self, seconds: float) -> bool:
        with anyio.move_on_after(max(seconds, 0)):
            await self._event.wait()
        return self._event.is_set()
