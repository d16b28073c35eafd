"""Runs a function until the keys that it has read are unchanged at its commit."""

import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from typing import Protocol

from ._backoff import Backoff
from ._batch import BatchError, send_atomic
from ._config import Seconds
from ._errors import LockLostError, NotDoneError, OutcomeUnknownError
from ._failure import Failure
from ._interrupts import find_interrupt
from ._lock import AsyncLock
from ._operations import (
    ANY,
    NO_ETAG,
    Check,
    CheckWithDeadline,
    Data,
    Delete,
    Entry,
    EntryWithDeadline,
    Operation,
    Put,
    PutWithDeadline,
    to_bytes,
    to_text,
)
from ._state import ClientState


class Read(Protocol):
    async def __call__(self, key: str, *, with_deadline: bool) -> Entry | None: ...


@dataclass(frozen=True)
class _Committed[T]:
    result: T


class AsyncTransaction:
    """The reads and writes of one run of a function, on up to 512 keys."""

    def __init__(self, state: ClientState, keyspace: str, get: Read) -> None:
        self._state = state
        self._keyspace = keyspace
        self._get = get
        self._is_over = False
        self._reads: dict[str, Entry | None] = {}
        self._ttl_reads: dict[str, Entry | None] = {}
        self._read_times: dict[str, float] = {}
        self._locks: dict[str, Operation] = {}
        self._writes: dict[str, Operation] = {}
        self._deleted: set[str] = set()

    async def get(self, key: Data) -> bytes | None:
        """Sees the transaction's own writes."""
        if write := self._writes.get(to_text(key)):
            return to_bytes(write.value) if isinstance(write, Put) else None
        entry = await self._read(to_text(key))
        return entry.value if entry else None

    async def ttl(self, key: Data) -> float | None:
        """Returns the seconds that the key had left before the transaction, or None if it is missing or permanent.

        The function then also runs again if another client changes that TTL.
        """
        name = to_text(key)
        if name not in self._ttl_reads:
            self._ttl_reads.setdefault(name, await self._fetch(name, with_deadline=True))
        entry = self._ttl_reads[name]
        return entry.ttl if entry else None

    def put(self, key: Data, value: Data, *, ttl: Seconds | None = None, keep_ttl: bool = False) -> None:
        """Without `ttl`, a key that the function has read keeps its TTL. Any other key does so with `keep_ttl`.

        A key that the function has deleted has no TTL left to keep.
        """
        put = Put(key, to_bytes(value), ttl=ttl, keep_ttl=keep_ttl)
        self._write(replace(put, keep_ttl=False) if ttl is None and to_text(key) in self._deleted else put)

    def delete(self, key: Data) -> None:
        """The key need not exist."""
        self._write(Delete(key))
        self._deleted.add(to_text(key))

    def require(self, lock: AsyncLock) -> None:
        """Makes the transaction fail with `LockLostError` unless the lock is held at the commit."""
        if lock._requests.keyspace != self._keyspace:
            raise ValueError("the lock is in another keyspace than the transaction")
        self._locks[lock.key] = lock.check()

    async def _read(self, key: str) -> Entry | None:
        if key not in self._reads:
            await self._fetch(key, with_deadline=False)
        return self._reads[key]

    async def _fetch(self, key: str, *, with_deadline: bool) -> Entry | None:
        entry = await self._get(key, with_deadline=with_deadline)
        if entry and not entry.etag:
            raise NotDoneError(NO_ETAG)
        self._reads.setdefault(key, entry)  # another task may have read it meanwhile
        self._read_times.setdefault(key, time.monotonic())
        return entry

    def _write(self, operation: Operation) -> None:
        if self._is_over:
            raise RuntimeError("the function of this transaction has returned")
        self._writes[to_text(operation.key)] = operation

    async def _run[T](self, function: Callable[[AsyncTransaction], Awaitable[T]]) -> _Committed[T] | Failure:
        """Returns the result, or the conflict because of which the function must run again."""
        try:
            result = await function(self)
        except Exception as error:
            # The function may have failed only because its reads were of different moments.
            if find_interrupt(error) or _may_have_written(error) or not (conflict := await self._commit({})):
                raise
            return conflict
        finally:
            self._is_over = True
        return await self._commit(self._writes) or _Committed(result)

    async def _commit(self, writes: dict[str, Operation]) -> Failure | None:
        if not writes and not self._locks and len(self._reads) + len(self._ttl_reads) < 2:
            return None  # a single read is of one moment
        checked = {key: self._if_unchanged(key, writes.get(key, Check(key))) for key in self._reads}
        in_order = [each for _, each in sorted((writes | checked).items())]  # so rivals fail at one key
        in_order += [_same_deadline(key, entry) for key, entry in self._ttl_reads.items()]
        try:
            await send_atomic(self._state.local().sender, self._keyspace, [*self._locks.values(), *in_order])
        except Failure as failure:
            if failure.type != "precondition-failed":
                raise failure.error() from None
            if failure.key in self._locks:
                raise LockLostError(f"the lock {failure.key!r} is lost") from None
            return failure
        return None

    def _if_unchanged(self, key: str, operation: Operation) -> Operation:
        """Returns the operation on the condition that the key is as it was read."""
        entry = self._reads[key]
        if isinstance(operation, Put) and operation.ttl is None and key not in self._deleted:
            operation = self._keeping_ttl(operation, entry) if entry else replace(operation, keep_ttl=False)
        return replace(operation, if_match=entry.etag if entry else ANY, if_absent=not entry)

    def _keeping_ttl(self, put: Put, entry: Entry) -> Put:
        """In an older cluster the put sets the time that is left. Its deadline check guards against a later touch."""
        if not isinstance(entry, EntryWithDeadline) or entry.cluster_keeps_ttls:
            return replace(put, keep_ttl=True)
        passed = time.monotonic() - self._read_times[entry.key]
        left = max(1, round((entry.ttl - passed) * 1000)) if entry.ttl else None
        return PutWithDeadline(put.key, put.value, milliseconds_left=left, if_deadline=entry.deadline)


def _same_deadline(key: str, entry: Entry | None) -> Check:
    if isinstance(entry, EntryWithDeadline):
        return CheckWithDeadline(key, if_match=entry.etag, if_deadline=entry.deadline)
    return Check(key, if_absent=True)


def _may_have_written(error: BaseException | None) -> bool:
    """Another run would repeat a write beside the transaction."""
    return error is not None and (
        isinstance(error, OutcomeUnknownError | BatchError) or _may_have_written(error.__context__)
    )


async def transact[T](
    state: ClientState, keyspace: str, get: Read, function: Callable[[AsyncTransaction], Awaitable[T]]
) -> T:
    """Pauses alone would starve the loser of a conflict, as the winner begins its next transaction at once.

    So the loser takes the turn at that key, and first runs wait for that turn before they read the key. Both go on
    without the turn if it takes too long.
    """
    deadline = time.monotonic() + state.cluster.timeout

    async def go_on() -> None:
        pass

    async def get_after_turn(key: str, *, with_deadline: bool) -> Entry | None:
        await state.local().turn_at(key).run((deadline - time.monotonic()) / 2, go_on, otherwise=go_on)
        return await get(key, with_deadline=with_deadline)

    first = await AsyncTransaction(state, keyspace, get_after_turn)._run(function)
    if isinstance(first, _Committed):
        return first.result

    async def run_until_committed() -> T:
        conflict = first
        backoff = Backoff()
        pause = 0.0
        while await state.local().sender.sleep_before(deadline, pause):
            end = await AsyncTransaction(state, keyspace, get)._run(function)
            if isinstance(end, _Committed):
                return end.result
            conflict = end
            pause = backoff.next_pause() / 8
        error = conflict.error()
        error.args = (f"others have changed the keys of the transaction until its timeout, last {conflict.key!r}",)
        raise error

    turn = state.local().turn_at(first.key)
    return await turn.run(deadline - time.monotonic(), run_until_committed, otherwise=run_until_committed)
