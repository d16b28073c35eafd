"""Runs a function until the keys that it has read are unchanged at its commit."""

from __future__ import annotations

import itertools
import time
from collections.abc import Awaitable, Callable
from dataclasses import replace
from typing import TYPE_CHECKING, TypeVar

from ._batch import BatchError
from ._errors import ConditionFailedError, LockLostError, NotDoneError, OutcomeUnknownError
from ._lock import NO_ETAG, AsyncLock
from ._operations import ANY, Check, Data, Delete, Entry, Operation, Put, Seconds, to_bytes, to_text
from ._runtime import pauses
from ._sender import Sender

if TYPE_CHECKING:
    from ._client import AsyncKeyspace

T = TypeVar("T")


class AsyncTransaction:
    """The reads and writes of one run of a function, on up to 512 keys."""

    def __init__(self, keyspace: AsyncKeyspace, get: Callable[[str], Awaitable[Entry | None]]) -> None:
        self._keyspace, self._get, self._is_over = keyspace, get, False
        self._reads: dict[str, Entry | None] = {}
        self._locks: dict[str, Operation] = {}
        self._writes: dict[str, Operation] = {}

    async def get(self, key: Data) -> bytes | None:
        """Sees the transaction's own writes."""
        if write := self._writes.get(to_text(key)):
            return to_bytes(write.value) if isinstance(write, Put) else None
        entry = await self._read(to_text(key))
        return entry.value if entry else None

    def put(self, key: Data, value: Data, *, ttl: Seconds | None = None) -> None:
        self._write(Put(key, to_bytes(value), ttl=ttl))

    def delete(self, key: Data) -> None:
        """The key need not exist."""
        self._write(Delete(key))

    def require(self, lock: AsyncLock) -> None:
        """Makes the transaction fail with `LockLostError` unless the lock is held at the commit."""
        if lock._keyspace != self._keyspace._name:
            raise ValueError("the lock is in another keyspace than the transaction")
        self._locks[lock.key] = lock.check()

    async def _read(self, key: str) -> Entry | None:
        if key not in self._reads:
            entry = await self._get(key)
            if entry and not entry.etag:
                raise NotDoneError(NO_ETAG)
            self._reads.setdefault(key, entry)  # another task may have read it meanwhile
        return self._reads[key]

    def _write(self, operation: Operation) -> None:
        if self._is_over:
            raise RuntimeError("the function of this transaction has returned")
        self._writes[to_text(operation.key)] = operation

    async def _run(self, function: Callable[[AsyncTransaction], Awaitable[T]]) -> tuple[T] | ConditionFailedError:
        try:
            result = await function(self)
        except Exception as error:
            # It may have failed only because its reads were of different moments.
            if _may_have_written(error) or not (conflict := await self._commit({})):
                raise
            return conflict
        finally:
            self._is_over = True
        return await self._commit(self._writes) or (result,)

    async def _commit(self, writes: dict[str, Operation]) -> ConditionFailedError | None:
        if not writes and not self._locks and len(self._reads) < 2:
            return None  # a single read is of one moment
        checked = {
            key: replace(writes.get(key, Check(key)), if_match=entry.etag if entry else ANY, if_absent=not entry)
            for key, entry in self._reads.items()
        }
        in_order = [each for _, each in sorted((writes | checked).items())]  # so rivals fail at one key
        try:
            await self._keyspace.atomic([*self._locks.values(), *in_order])
        except ConditionFailedError as conflict:
            if conflict.key in self._locks:
                raise LockLostError(f"the lock {conflict.key!r} is lost") from None
            return conflict
        return None


def _may_have_written(error: BaseException | None) -> bool:
    """Another run would repeat a write beside the transaction."""
    return error is not None and (
        isinstance(error, OutcomeUnknownError | BatchError) or _may_have_written(error.__context__)
    )


async def transact(sender: Sender, keyspace: AsyncKeyspace, function: Callable[[AsyncTransaction], Awaitable[T]]) -> T:
    """Pauses alone would starve the loser of a conflict, as the winner begins its next transaction at once. So the
    loser takes the turn at that key, and first runs wait before they read it."""
    deadline = time.monotonic() + sender.config.timeout

    async def take_turn(key: str, share: float = 1) -> Callable[[], None]:
        """Goes on without it after this share of the time that is left."""
        turn = sender.turns[hash(key) % len(sender.turns)]
        return turn.release if await turn.take((deadline - time.monotonic()) * share) else lambda: None

    async def get_after_turn(key: str) -> Entry | None:
        (await take_turn(key, 0.5))()
        return await keyspace.get(key)

    end = await AsyncTransaction(keyspace, get_after_turn)._run(function)
    if isinstance(end, tuple):
        return end[0]
    release, backoff = await take_turn(end.key), itertools.chain([0], pauses())
    try:
        while not isinstance(end, tuple):
            if not await sender.sleep_before(deadline, next(backoff) / 8):
                end.args = (f"others have changed the keys of the transaction until its timeout, last {end.key!r}",)
                raise end
            end = await AsyncTransaction(keyspace, keyspace.get)._run(function)
        return end[0]
    finally:
        release()
