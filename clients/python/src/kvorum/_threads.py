"""The runtime of the blocking client.

It uses only primitives that are written in C, because an interrupt can leave those of `threading` locked. It looks
them up at each use, so that gevent may patch them after a client was made.
"""

import _thread
import select
import socket
import time
from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass
from typing import Any, cast

from ._interrupts import raise_interrupt
from ._runtime import AddressInfo, Runtime, Signal, Work


def finish[T](coroutine: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that never suspends."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        raise_interrupt(end)
        return cast(T, end.value)
    raise AssertionError("a blocking call has suspended")


@dataclass(frozen=True)
class Threads(Runtime):
    def signal(self) -> Signal:
        return ThreadSignal()

    def start(self, work: Work[None]) -> None:
        _thread.start_new_thread(lambda: finish(work()), ())

    async def shield[T](self, work: Work[T]) -> T:
        """Moves the work to another thread, as signal handlers run only in the main one."""
        job = _Job(work, self.signal())
        try:
            try:
                self.start(job.run)
            except RuntimeError as error:
                raise_interrupt(error)
                return await work()
            await job.wait()
        except BaseException:
            if not job.claim():
                await job.wait()
            raise
        return job.result()

    async def let_others_run(self) -> None:
        time.sleep(0)

    async def wait_for_socket(self, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
        return poll_socket(select, sock, seconds, to_write=to_write)

    async def resolve(self, host: str, port: int, seconds: float) -> Sequence[AddressInfo]:
        """Only the system's resolver limits the time."""
        return socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)

    def call_soon(self, function: Callable[[], None]) -> bool:
        function()
        return True

    async def wait_for_background(self, seconds: float) -> None:
        """The threads end by themselves, and don't keep the process alive."""


def poll_socket(select_module: Any, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
    if not hasattr(select_module, "poll"):  # on Windows, or with eventlet
        readers, writers = ([], [sock]) if to_write else ([sock], [])
        return any(select_module.select(readers, writers, [sock], seconds))
    poll = select_module.poll()
    poll.register(sock, select.POLLOUT if to_write else select.POLLIN)
    return bool(poll.poll(seconds * 1000))


class ThreadSignal:
    def __init__(self) -> None:
        self._is_set = False
        self._has_opened = False  # a flag of its own, so that a second try completes a `set` that was interrupted
        self._gate = _thread.allocate_lock()
        self._gate.acquire()

    def set(self) -> None:
        if self._has_opened:
            return
        self._is_set = True
        try:
            self._gate.release()
        except RuntimeError as error:  # another thread was faster
            raise_interrupt(error)
        self._has_opened = True

    async def wait(self, seconds: float) -> bool:
        if not self._is_set and seconds > 0:
            self._gate.acquire(timeout=seconds if seconds < _thread.TIMEOUT_MAX else -1)
        return self._is_set


class _Job[T]:
    """Work for another thread. An interrupted caller can't know whether that thread has started, so both claim it."""

    def __init__(self, work: Work[T], ended: Signal) -> None:
        self._work = work
        self._claim = _thread.allocate_lock()
        self._ended = ended
        self._error: BaseException | None = None

    def claim(self) -> bool:
        return self._claim.acquire(blocking=False)

    async def run(self) -> None:
        if self.claim():
            try:
                self._result = await self._work()
            except BaseException as error:
                self._error = error
            self._ended.set()

    async def wait(self) -> None:
        await self._ended.wait(_thread.TIMEOUT_MAX)

    def result(self) -> T:
        if self._error:
            raise self._error
        return self._result
