"""All that differs between threads and asyncio.

The logic stands once, as coroutines. With `Threads` they block and never suspend, so `finish` runs them without an
event loop.
"""

import asyncio
import math
import random
import ssl
import threading
import time
from collections import deque
from collections.abc import AsyncIterator, Coroutine, Iterator
from typing import Any, TypeVar, cast

import anyio
import httpx

T = TypeVar("T")


def finish(coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise AssertionError("a blocking call has suspended")


def pauses() -> Iterator[float]:
    """Random ones that grow from 20 ms to a second."""
    limit = 0.02
    while True:
        yield random.uniform(limit / 2, limit)
        limit = min(2 * limit, 1)


MAX_IDLE = 30  # a NAT may forget a connection without a word
_LIMITS = httpx.Limits(keepalive_expiry=MAX_IDLE)


class _BlockingStream(httpx.AsyncByteStream):
    def __init__(self, stream: httpx.SyncByteStream) -> None:
        self._stream, self._chunks = stream, iter(stream)

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self

    async def __anext__(self) -> bytes:
        for chunk in self._chunks:
            return chunk
        raise StopAsyncIteration

    async def aclose(self) -> None:
        self._stream.close()


class _BlockingTransport(httpx.AsyncBaseTransport):
    def __init__(self, tls: ssl.SSLContext) -> None:
        self._transport = httpx.HTTPTransport(verify=tls, limits=_LIMITS)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        response = self._transport.handle_request(request)
        response.stream = _BlockingStream(cast(httpx.SyncByteStream, response.stream))
        return response

    async def aclose(self) -> None:
        self._transport.close()


class Threads:
    transport = _BlockingTransport

    class Semaphore:
        """First come, first served. With that of `threading`, the thread that releases it takes it again."""

        def __init__(self, places: int) -> None:
            self._free, self._mutex = places, threading.Lock()
            self._waiting: deque[threading.Event] = deque()

        async def take(self, seconds: float) -> bool:
            with self._mutex:
                if self._free:
                    self._free -= 1
                    return True
                self._waiting.append(turn := threading.Event())
            is_taken = False
            try:
                is_taken = turn.wait(None if seconds == math.inf else seconds)
            finally:
                with self._mutex:
                    if not turn.is_set():
                        self._waiting.remove(turn)
                if turn.is_set() and not is_taken:
                    self.release()
            return is_taken

        def release(self) -> None:
            with self._mutex:
                if self._waiting:
                    self._waiting.popleft().set()
                else:
                    self._free += 1

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def start(self, work: Coroutine[Any, Any, None]) -> None:
        threading.Thread(target=finish, args=[work], name="kvorum-lock-renewal", daemon=True).start()

    async def shield(self, work: Coroutine[Any, Any, T]) -> T:
        return await work


class Asyncio:
    def __init__(self) -> None:
        self._tasks: set[asyncio.Task[None]] = set()  # the event loop refers to them only weakly

    def transport(self, tls: ssl.SSLContext) -> httpx.AsyncBaseTransport:
        return httpx.AsyncHTTPTransport(verify=tls, limits=_LIMITS)

    class Semaphore(asyncio.Semaphore):
        async def take(self, seconds: float) -> bool:
            if not self.locked():
                return await self.acquire()
            with anyio.move_on_after(seconds):  # before Python 3.12, wait_for may swallow a cancellation
                return await self.acquire()
            return False

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    def start(self, work: Coroutine[Any, Any, None]) -> None:
        self._tasks.add(task := asyncio.create_task(work))
        task.add_done_callback(self._tasks.discard)

    async def shield(self, work: Coroutine[Any, Any, T]) -> T:
        """Lets the work end before a cancellation goes on."""
        task = asyncio.create_task(work)
        try:
            return await asyncio.shield(task)
        except asyncio.CancelledError:
            with anyio.CancelScope(shield=True):
                await asyncio.gather(task, return_exceptions=True)
            raise


Runtime = Threads | Asyncio
