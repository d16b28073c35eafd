"""The client for asyncio. The blocking one wraps the same coroutines."""

import math
import re
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable
from dataclasses import replace
from urllib.parse import quote

from ._batch import send_atomic, send_batch
from ._config import Config, Seconds, to_seconds
from ._event_loops import running_event_loop
from ._failure import Failure, refusal
from ._lock import AsyncLock
from ._operations import (
    ANY,
    Add,
    Data,
    Delete,
    Entry,
    EntryWithDeadline,
    Get,
    GetWithDeadline,
    Operation,
    Put,
    Touch,
    find_defect,
    to_bytes,
    to_call,
    to_text,
)
from ._scan import Scan
from ._single import send_single
from ._state import ClientState
from ._tracing import trace_headers
from ._transaction import AsyncTransaction, transact
from ._watch import AsyncWatch

_IDEMPOTENCY_KEY = re.compile("[!-~]{1,64}")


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

    async def get(self, key: Data, *, stale: bool = False) -> Entry | None:
        """With `stale` any replica may answer. The value may be old, but needs no leader."""
        return await self._send(Get(key), stale=stale)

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
        idempotency_key: str = "",
    ) -> int:
        """Sets a key, removes its earlier TTL, and returns its ETag.

        With `keep_ttl` an existing key keeps its expiry, or stays permanent. Clusters below level 8 refuse that.
        """
        put = Put(key, value, ttl=ttl, keep_ttl=keep_ttl, if_match=if_match, if_absent=if_absent, if_exists=if_exists)
        return _written(await self._send(put, idempotency_key)).etag

    async def delete(self, key: Data, *, if_match: int = ANY, idempotency_key: str = "") -> bool:
        """Returns whether the key existed."""
        return bool(await self._send(Delete(key, if_match=if_match), idempotency_key))

    async def touch(self, key: Data, ttl: Seconds, *, if_match: int = ANY) -> bool:
        """Gives a key a new TTL, keeps its ETag, and returns whether it exists."""
        return bool(await self._send(Touch(key, ttl, if_match=if_match)))

    async def add(
        self,
        key: Data,
        by: int = 1,
        *,
        min: int | None = None,
        max: int | None = None,
        ttl: Seconds | None = None,
        idempotency_key: str = "",
    ) -> int:
        """Returns the sum, or raises `OutOfRangeError`. A missing key counts as 0, and gets the TTL."""
        return int(_written(await self._send(Add(key, by, min=min, max=max, ttl=ttl), idempotency_key)).value)

    async def scan(
        self,
        prefix: Data = "",
        *,
        start: Data = "",
        end: Data = "",
        reverse: bool = False,
        keys_only: bool = False,
        limit: int | None = None,
    ) -> AsyncGenerator[Entry]:
        """Yields the entries with `start <= key < end` in order, and fetches pages as it needs them.

        Each page has the client's timeout, but waits for a rate limit as long as it takes.
        """
        scan = Scan(self._name, prefix, start, end, reverse=reverse, keys_only=keys_only, limit=limit)
        while page := await scan.next_page(self._state):
            for entry in page:
                yield entry

    async def batch(self, operations: Iterable[Operation]) -> list[Entry | None]:
        """Sends any number of operations on different keys in few requests.

        Each request has the client's timeout, but waits for a rate limit as long as it takes.

        Returns a result for each, None for a missing key. Each fails by itself: `BatchError` then has all results.
        """
        return await send_batch(self._state.local().sender, self._name, operations)

    async def atomic(self, operations: Iterable[Operation]) -> list[Entry | None]:
        """Applies up to 512 operations together, or none: it then raises the error of the first that has failed.

        It takes either gets or writes, and checks beside both. The result for a missing key is None.
        """
        try:
            return await send_atomic(self._state.local().sender, self._name, operations)
        except Failure as failure:
            raise failure.error() from None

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

    async def _get_for_transaction(self, key: str) -> Entry | None:
        """Asks for the deadline until a node has said that the cluster keeps TTLs. Later reads can be joined."""
        cluster = self._state.cluster
        entry = await self._send(Get(key) if cluster.keeps_ttls else GetWithDeadline(key))
        if isinstance(entry, EntryWithDeadline) and entry.cluster_keeps_ttls:
            cluster.keeps_ttls = True
        return entry

    async def _send(self, operation: Operation, idempotency_key: str = "", *, stale: bool = False) -> Entry | None:
        """Returns None for a missing key."""
        if idempotency_key and not _IDEMPOTENCY_KEY.fullmatch(idempotency_key):
            raise ValueError("an idempotency key has up to 64 printable ASCII characters, and no blank")
        local, cluster = self._state.local(), self._state.cluster
        try:
            if defect := find_defect(operation):
                raise defect
            headers = cluster.headers_of_hook()
            needs_own_request = stale or idempotency_key or headers or isinstance(operation, GetWithDeadline)
            if cluster.join_calls and not needs_own_request:
                return await local.joiner_of(self._name).send(operation)
            call = to_call(operation, self._name)
            call.caller_headers = trace_headers() | headers
            if stale:
                call.query["consistency"] = "stale"
            if idempotency_key:
                call.headers["Idempotency-Key"] = idempotency_key
                call.is_idempotent = True
            return await send_single(local.sender, operation, call)
        except Failure as failure:
            raise replace(failure, key=to_text(operation.key)).error() from None


def _written(entry: Entry | None) -> Entry:
    """For a put or an add, to which no node answers that the key is missing."""
    if not entry:
        raise refusal("the key is missing", 404, "key-not-found").error()
    return entry
