"""The blocking client. Its methods have the signatures and the documentation of those for asyncio."""

import inspect
import weakref
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from functools import partial, wraps
from typing import Any, Concatenate

from ._client import AsyncKeyspace
from ._config import Config
from ._events import Event
from ._greenlets import blocking_runtime
from ._lock import AsyncLock
from ._state import ClientState
from ._threads import finish
from ._transaction import AsyncTransaction
from ._watch import AsyncWatch


class _Wrapper[T]:
    def __init__(self, inner: T) -> None:
        self._inner = inner


def _converted[**P, T, R](
    method: Callable[Concatenate[Any, P], T], convert: Callable[[T], R]
) -> Callable[Concatenate[Any, P], R]:
    @wraps(method)
    def call(self: _Wrapper[Any], /, *args: P.args, **kwargs: P.kwargs) -> R:
        return convert(method(self._inner, *args, **kwargs))

    return call


def _blocking[**P, T](
    method: Callable[Concatenate[Any, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate[Any, P], T]:
    return _converted(method, lambda call: finish(call))


def _same[**P, T](method: Callable[Concatenate[Any, P], T]) -> Callable[Concatenate[Any, P], T]:
    return _converted(method, lambda result: result)


async def _next[T](items: AsyncIterator[T]) -> T | None:
    return await anext(items, None)


def _items[T](items: AsyncIterator[T]) -> Iterator[T]:
    while item := finish(_next(items)):
        yield item


class Watch(_Wrapper[AsyncWatch]):
    __doc__ = AsyncWatch.__doc__

    close = _blocking(AsyncWatch.aclose)

    def __enter__(self) -> Watch:
        finish(self._inner.__aenter__())
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Watch:
        return self

    def __next__(self) -> Event:
        if event := finish(self._inner._next()):
            return event
        raise StopIteration


class Lock(_Wrapper[AsyncLock]):
    __doc__ = AsyncLock.__doc__

    check = _same(AsyncLock.check)
    wait_lost = _blocking(AsyncLock.wait_lost)

    @property
    def etag(self) -> int:
        """See `AsyncLock.etag`."""
        return self._inner.etag

    @property
    def held(self) -> bool:
        """See `AsyncLock.held`."""
        return self._inner.held

    def __enter__(self) -> Lock:
        self._inner._check_unused()
        try:  # an interrupt may also come between this method and the coroutine
            finish(self._inner.__aenter__())
            return self
        except BaseException:
            finish(self._inner._release())
            raise

    def __exit__(self, raised: type[BaseException] | None, *_: object) -> None:
        try:
            finish(self._inner.__aexit__(raised))
        except BaseException:
            finish(self._inner._release())
            raise


class _GuardedLock(Lock):
    """Notices that its block was left, even if an interrupt has hit `__exit__` before the first line.

    A with statement fetches `__exit__` before it calls `__enter__`, and drops it when the block is left. So the
    renewals hold a weak reference to that object, and release the lock when it is gone. Otherwise they would go on
    for as long as the process lives.
    """

    _exit: Callable[[], object] | None = None

    def __enter__(self) -> Lock:
        if (reference := self._exit) and reference() and not self._inner._process:
            self._inner._is_block_left = lambda: not reference()
        return Lock.__enter__(self)

    class _Exit:
        def __get__(self, lock: _GuardedLock | None, _: type) -> Callable[..., None]:
            if lock is None:
                return Lock.__exit__
            method = partial(Lock.__exit__, lock)  # Python would drop a bound method before it calls it
            lock._exit = weakref.ref(method)
            return method

    __exit__ = _Exit()


def _guarded(inner: AsyncLock) -> Lock:
    return _GuardedLock(inner)


class Transaction(_Wrapper[AsyncTransaction]):
    __doc__ = AsyncTransaction.__doc__

    get = _blocking(AsyncTransaction.get)
    ttl = _blocking(AsyncTransaction.ttl)
    put = _same(AsyncTransaction.put)
    delete = _same(AsyncTransaction.delete)

    def require(self, lock: Lock) -> None:
        """See `AsyncTransaction.require`."""
        self._inner.require(lock._inner)


def _keyspace(inner: AsyncKeyspace) -> Keyspace:
    return Keyspace(inner)


class Keyspace(_Wrapper[AsyncKeyspace]):
    __doc__ = AsyncKeyspace.__doc__

    with_options = _converted(AsyncKeyspace.with_options, _keyspace)
    get = _blocking(AsyncKeyspace.get)
    head = _blocking(AsyncKeyspace.head)
    get_and_touch = _blocking(AsyncKeyspace.get_and_touch)
    put = _blocking(AsyncKeyspace.put)
    delete = _blocking(AsyncKeyspace.delete)
    touch = _blocking(AsyncKeyspace.touch)
    add = _blocking(AsyncKeyspace.add)
    batch = _blocking(AsyncKeyspace.batch)
    atomic = _blocking(AsyncKeyspace.atomic)
    scan = _converted(AsyncKeyspace.scan, _items)
    list_keys = _converted(AsyncKeyspace.list_keys, _items)
    count = _blocking(AsyncKeyspace.count)
    count_folders = _converted(AsyncKeyspace.count_folders, _items)
    delete_range = _blocking(AsyncKeyspace.delete_range)
    watch = _converted(AsyncKeyspace.watch, Watch)
    lock = _converted(AsyncKeyspace.lock, _guarded)

    def transact[T](self, function: Callable[[Transaction], T]) -> T:
        """See `AsyncKeyspace.transact`."""
        if inspect.iscoroutinefunction(function):
            raise TypeError("an async function needs AsyncClient")

        async def run(transaction: AsyncTransaction) -> T:
            return function(Transaction(transaction))

        return finish(self._inner.transact(run))


class Client:
    """Make one, and share it among threads. A forked process gets connections of its own."""

    def __init__(self, config: Config | None = None) -> None:
        """Without a configuration it takes `Config.from_env()`. The first call connects."""
        self._state = ClientState(config, blocking_runtime)

    def keyspace(self, name: str = "default") -> Keyspace:
        return Keyspace(AsyncKeyspace(self._state, name))

    def close(self) -> None:
        finish(self._state.close())

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
