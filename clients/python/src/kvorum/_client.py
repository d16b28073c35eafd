"""The client for asyncio. The blocking one wraps the same coroutines."""

import copy
import math
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable
from dataclasses import replace
from urllib.parse import quote

from ._batch import send_atomic, send_batch
from ._config import Config, Seconds, to_seconds
from ._errors import ConditionFailedError, NotDoneError
from ._event_loops import running_event_loop
from ._failure import Failure, refusal
from ._key_calls import KeyCalls
from ._lock import AsyncLock
from ._operations import (
    ANY,
    Add,
    ConditionalGet,
    Data,
    Delete,
    Entry,
    EntryWithDeadline,
    Get,
    GetWithDeadline,
    Head,
    KeyInfo,
    Operation,
    Put,
    Touch,
    entry_of_row,
    to_base64,
    to_bytes,
    to_text,
)
from ._options import NO_OPTIONS, Consistency, Options, Replicas
from ._scan import Count, Folder, Range, item_of_row
from ._state import ClientState
from ._transaction import AsyncTransaction, transact
from ._watch import AsyncWatch


class AsyncClient:
    """Make one, and share it among tasks. Each event loop and each process gets connections of its own.

    A write that is cancelled has an unknown outcome.
    """

    def __init__(self, config: Config | None = None) -> None:
        """Without a configuration it takes `Config.from_env()`. The first call connects."""
        self._state = ClientState(config, running_event_loop)

    def keyspace(self, name: str = "default") -> AsyncKeyspace:
        return AsyncKeyspace(self._state, name)

    async def aclose(self) -> None:
        await self._state.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()


class AsyncKeyspace:
    """Reads and writes keys.

    A write with `if_match`, `if_absent` or `if_exists` raises `ConditionFailedError` unless that holds. A `ttl` is at
    least a second; `math.inf` also overrides the keyspace's default. With an `idempotency_key` you may repeat a write
    after `OutcomeUnknownError`, for nine minutes.
    """

    def __init__(self, state: ClientState, name: str) -> None:
        self._state = state
        self._name = quote(name, safe="")
        self._calls = KeyCalls(state, self._name, NO_OPTIONS)

    def with_options(
        self,
        *,
        consistency: Consistency | None = None,
        max_staleness: Seconds | None = None,
        r: Replicas | None = None,
        w: Replicas | None = None,
        explain: Callable[[str], object] | None = None,
    ) -> AsyncKeyspace:
        """Returns the same keyspace with these options in place of its own.

        `consistency`, `max_staleness` and `r` apply to `get`, `head` and the reads of ranges that aren't snapshots.
        `w` applies to the writes of single keys. `explain` gets the Server-Timing of each answer, which says where
        the time went. Transactions, locks and watches ignore all options.
        """
        other = copy.copy(self)
        other._calls = replace(self._calls, options=Options(consistency, max_staleness, r, w, explain))
        return other

    async def get(
        self, key: Data, *, stale: bool = False, if_match: int = ANY, if_changed: int = ANY, wait: Seconds = 0
    ) -> Entry | None:
        """With `stale` any replica may answer. The value may be old, but needs no leader.

        While the key has the ETag `if_changed`, this raises `NotModifiedError`. It first waits for a change for up to
        `wait`. Without `if_changed`, it waits until the key exists.
        """
        calls = self._calls.stale() if stale else self._calls
        if if_match == if_changed == ANY:
            return await calls.send(Get(key), wait=wait)
        return await calls.send(ConditionalGet(key, if_match=if_match, if_changed=if_changed), wait=wait)

    async def head(self, key: Data, *, if_match: int = ANY, if_changed: int = ANY, wait: Seconds = 0) -> KeyInfo | None:
        """Does a `get` that returns only the size of the value. A missing key takes two requests."""
        return await self._calls.head(Head(key, if_match=if_match, if_changed=if_changed), wait)

    async def get_and_touch(self, key: Data, ttl: Seconds) -> Entry | None:
        """Reads a key and gives it a new TTL, in one request. The entry has the new TTL."""
        try:
            entry, _ = await self._atomic([Get(key), Touch(key, ttl)])
        except ConditionFailedError:  # a touch fails its batch in this way if the key is missing
            return None
        except NotDoneError as error:
            if error.type != "body-too-large":  # the value counts twice against the limit of an atomic batch
                raise
            return await self.get(key) if await self.touch(key, ttl) else None
        return entry and replace(entry, ttl=None if ttl == math.inf else to_seconds(ttl))

    async def put(
        self,
        key: Data,
        value: Data,
        *,
        ttl: Seconds | None = None,
        keep_ttl: bool = False,
        if_match: int = ANY,
        if_absent: bool = False,
        if_exists: bool = False,
        wait: Seconds = 0,
        idempotency_key: str = "",
    ) -> int:
        """Sets a key, removes its earlier TTL, and returns its ETag.

        With `keep_ttl` an existing key keeps its expiry, or stays permanent. Clusters below level 8 refuse that.

        With `if_absent`, the put waits in line for up to `wait` until the key is free. With an `idempotency_key` it
        gets only one request for that, of at most 50 seconds.
        """
        put = Put(key, value, ttl=ttl, keep_ttl=keep_ttl, if_match=if_match, if_absent=if_absent, if_exists=if_exists)
        return _written(await self._calls.send(put, idempotency_key, wait)).etag

    async def delete(self, key: Data, *, if_match: int = ANY, idempotency_key: str = "") -> bool:
        """Returns whether the key existed."""
        return bool(await self._calls.send(Delete(key, if_match=if_match), idempotency_key))

    async def touch(self, key: Data, ttl: Seconds, *, if_match: int = ANY, idempotency_key: str = "") -> bool:
        """Gives a key a new TTL, keeps its ETag, and returns whether it exists."""
        return bool(await self._calls.send(Touch(key, ttl, if_match=if_match), idempotency_key))

    async def add(
        self,
        key: Data,
        by: int = 1,
        *,
        min: int | None = None,
        max: int | None = None,
        ttl: Seconds | None = None,
        ttl_if_none: Seconds | None = None,
        if_match: int = ANY,
        if_absent: bool = False,
        if_exists: bool = False,
        idempotency_key: str = "",
    ) -> int:
        """Returns the sum, or raises `OutOfRangeError`. A missing key counts as 0, and gets the TTL.

        `ttl_if_none` also applies to an existing key without a TTL, even if the sum is out of range.
        """
        add = Add(
            key,
            by,
            min=min,
            max=max,
            ttl=ttl,
            ttl_if_none=ttl_if_none,
            if_match=if_match,
            if_absent=if_absent,
            if_exists=if_exists,
        )
        return int(_written(await self._calls.send(add, idempotency_key)).value)

    async def scan(
        self,
        prefix: Data = "",
        *,
        start: Data = "",
        end: Data = "",
        reverse: bool = False,
        keys_only: bool = False,
        limit: int | None = None,
        snapshot: bool = False,
    ) -> AsyncGenerator[Entry]:
        """Yields the entries with `start <= key < end` in order, and fetches pages as it needs them.

        Each page has the client's timeout, but waits for a rate limit as long as it takes.

        A `snapshot` shows the range at one moment. It raises `NotDoneError` unless the range fits into one answer.
        """
        query = {"values": str(not keys_only).lower()}
        async for page in self._range(prefix, start, end, snapshot).scan(
            query, entry_of_row, reverse=reverse, limit=limit
        ):
            for entry in page:
                yield entry

    async def list_keys(
        self,
        prefix: Data = "",
        *,
        delimiter: Data = "",
        start: Data = "",
        end: Data = "",
        reverse: bool = False,
        limit: int | None = None,
        snapshot: bool = False,
    ) -> AsyncGenerator[KeyInfo | Folder]:
        """Does a `scan` that yields the sizes of the values.

        All keys that have the `delimiter` after the prefix become one `Folder`, as in a directory.
        """
        query = {"values": "false"} | ({"delimiter64": to_base64(delimiter)} if delimiter else {})
        async for page in self._range(prefix, start, end, snapshot).scan(
            query, item_of_row, reverse=reverse, limit=limit
        ):
            for item in page:
                yield item

    async def count(self, prefix: Data = "", *, start: Data = "", end: Data = "", snapshot: bool = False) -> Count:
        """Counts the keys that `scan` would yield, and the bytes of their values. Nodes read each key for that."""
        return await self._range(prefix, start, end, snapshot).count()

    def count_folders(
        self, prefix: Data = "", *, delimiter: Data = "/", start: Data = "", end: Data = "", snapshot: bool = False
    ) -> AsyncGenerator[Count]:
        """Counts each folder that `list_keys` would yield. Keys outside all folders are left out."""
        return self._range(prefix, start, end, snapshot).count_folders(delimiter)

    async def delete_range(self, prefix: Data = "", *, start: Data = "", end: Data = "", all_keys: bool = False) -> int:
        """Returns how many keys it has deleted. It is not atomic, and a key that is written meanwhile may stay.

        It raises `ValueError` without a prefix, both bounds, or `all_keys`. After `OutcomeUnknownError` some keys may
        be gone: call it again for the rest.
        """
        return await self._range(prefix, start, end).delete(all_keys=all_keys)

    async def batch(self, operations: Iterable[Operation]) -> list[Entry | None]:
        """Sends any number of operations on different keys in few requests.

        Each request has the client's timeout, but waits for a rate limit as long as it takes.

        Returns a result for each, None for a missing key. Each fails by itself: `BatchError` then has all results.
        """
        return await send_batch(self._state.local().sender, self._name, operations, self._calls.options.explain)

    async def atomic(self, operations: Iterable[Operation], *, idempotency_key: str = "") -> list[Entry | None]:
        """Applies up to 512 operations together, or none: it then raises the error of the first that has failed.

        It takes either gets or writes, and checks beside both. The result for a missing key is None.
        """
        lines = list(operations)
        if any([line.is_write for line in lines]) and any([isinstance(line, Get) for line in lines]):
            # A repeat would return the values of that later time.
            raise ValueError("an atomic batch takes gets or writes, not both: use transact")
        return await self._atomic(lines, idempotency_key)

    async def transact[T](self, function: Callable[[AsyncTransaction], Awaitable[T]]) -> T:
        """Runs a function as if nobody else used its keys meanwhile. Its writes take effect together when it returns.

        If a key that it has read has changed, it runs again, so it should have no other effects. When that lasts until
        the timeout, this raises `ConditionFailedError`. An exception of the function writes nothing.
        """
        return await transact(self._state, self._name, self._get_for_transaction, function)

    def watch(
        self, prefix: Data = "", *, since: str = "now", all_changes: bool = False, cursors: bool = False
    ) -> AsyncWatch:
        """Follows changes, and resumes at another node by itself. A change may then come twice.

        `since` is "now", "start" to list all keys first, or a cursor; `cursors` adds the events that have one.
        `all_changes` skips no state of a key. A watch that falls behind the history raises `HistoryGoneError`, but one
        since "start" without `all_changes` lists the keys again.
        """
        query = {"prefix": quote(to_bytes(prefix), safe="")} | ({"changes": "all"} if all_changes else {})
        return AsyncWatch(self._state, self._name, query, since, cursors)

    def lock(self, key: Data, *, ttl: Seconds = 15, wait: Seconds = math.inf) -> AsyncLock:
        """Entering it waits for the lock, through outages too, and raises `LockedError` after `wait`.

        Waiters get the lock in the order of their arrival, and that of a dead holder after its TTL.
        """
        return AsyncLock(self._state, self._name, to_text(key), to_seconds(ttl), to_seconds(wait))

    def _range(self, prefix: Data, start: Data, end: Data, snapshot: bool = False) -> Range:
        return Range(self._state, self._name, self._calls.options, prefix, start, end, snapshot)

    async def _atomic(self, operations: list[Operation], idempotency_key: str = "") -> list[Entry | None]:
        sender = self._state.local().sender
        try:
            return await send_atomic(sender, self._name, operations, idempotency_key, self._calls.options.explain)
        except Failure as failure:
            raise failure.error() from None

    async def _get_for_transaction(self, key: str, *, with_deadline: bool) -> Entry | None:
        """Also asks for the deadline until a node has said that the cluster keeps TTLs. Later reads can be joined."""
        cluster = self._state.cluster
        get = Get(key) if cluster.keeps_ttls and not with_deadline else GetWithDeadline(key)
        entry = await KeyCalls(self._state, self._name, NO_OPTIONS).send(get)
        if isinstance(entry, EntryWithDeadline) and entry.cluster_keeps_ttls:
            cluster.keeps_ttls = True
        return entry


def _written(entry: Entry | None) -> Entry:
    """For a put or an add, to which no node answers that the key is missing."""
    if not entry:
        raise refusal("the key is missing", 404, "key-not-found").error()
    return entry
