"""The client for asyncio. The blocking one wraps the same coroutines."""

from __future__ import annotations

import math
import re
import sys
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable
from functools import partial
from typing import TypeVar
from urllib.parse import quote

from ._answer import Answer
from ._batch import send_atomic, send_batch
from ._config import Config
from ._errors import NotDoneError
from ._lock import AsyncLock
from ._operations import (
    ANY,
    Add,
    Data,
    Delete,
    Entry,
    Get,
    Operation,
    Put,
    Seconds,
    Touch,
    entry_of_answer,
    entry_of_row,
    to_base64,
    to_bytes,
    to_call,
    to_seconds,
    to_text,
)
from ._runtime import Asyncio
from ._sender import Call, Sender
from ._transaction import AsyncTransaction, transact
from ._watch import AsyncWatch

T = TypeVar("T")


class AsyncClient:
    """Make one for an event loop, and share it. A write that is cancelled has an unknown outcome."""

    def __init__(self, config: Config | None = None) -> None:
        """Without a configuration it takes `Config.from_env()`. The first call connects."""
        self._sender = Sender(config or Config.from_env(), Asyncio())

    def keyspace(self, name: str = "default") -> AsyncKeyspace:
        return AsyncKeyspace(self._sender, name)

    async def aclose(self) -> None:
        await self._sender.pool.close()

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

    def __init__(self, sender: Sender, name: str) -> None:
        self._sender, self._name = sender, quote(name, safe="")

    async def get(self, key: Data, *, stale: bool = False) -> Entry | None:
        """With `stale` any replica may answer. The value may be old, but needs no leader."""
        return await _or_none(self._send(Get(key), stale=stale))

    async def put(
        self,
        key: Data,
        value: Data,
        *,
        ttl: Seconds | None = None,
        if_match: int = ANY,
        if_absent: bool = False,
        if_exists: bool = False,
        idempotency_key: str = "",
    ) -> int:
        """Sets a key, removes its earlier TTL, and returns its ETag."""
        put = Put(key, value, ttl=ttl, if_match=if_match, if_absent=if_absent, if_exists=if_exists)
        return (await self._send(put, idempotency_key)).etag

    async def delete(self, key: Data, *, if_match: int = ANY, idempotency_key: str = "") -> bool:
        """Returns whether the key existed."""
        return bool(await _or_none(self._send(Delete(key, if_match=if_match), idempotency_key)))

    async def touch(self, key: Data, ttl: Seconds, *, if_match: int = ANY) -> bool:
        """Gives a key a new TTL, keeps its ETag, and returns whether it exists."""
        return bool(await _or_none(self._send(Touch(key, ttl, if_match=if_match))))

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
        return int((await self._send(Add(key, by, min=min, max=max, ttl=ttl), idempotency_key)).value)

    async def scan(
        self,
        prefix: Data = "",
        *,
        start: Data = "",
        end: Data = "",
        reverse: bool = False,
        keys_only: bool = False,
        limit: int | None = None,
    ) -> AsyncGenerator[Entry, None]:
        """Yields the entries with `start <= key < end` in order, and fetches pages as it needs them."""
        position = {"prefix64": to_base64(prefix), "start64": to_base64(start), "end64": to_base64(end)}
        position["reverse"] = str(reverse).lower()
        left = sys.maxsize if limit is None else limit
        while position and left:
            page = {"values": str(not keys_only).lower(), "limit": str(min(left, 1000))}
            rows = await self._sender.send(Call("GET", self._name, query=position | page), Answer.rows)
            position = {"cursor": quote(rows.pop()["cursor"], safe="")} if rows and "cursor" in rows[-1] else {}
            left -= len(rows)
            for row in rows:
                yield entry_of_row(row)

    async def batch(self, operations: Iterable[Operation]) -> list[Entry | None]:
        """Sends any number of operations on different keys in few requests, of which each has the client's timeout.

        Returns a result for each, None for a missing key. Each fails by itself: `BatchError` then has all results.
        """
        return await send_batch(self._sender, self._name, operations)

    async def atomic(self, operations: Iterable[Operation]) -> list[Entry | None]:
        """Applies up to 512 operations together, or none: it then raises the error of the first that has failed.

        It takes either gets or writes, and checks beside both. The result for a missing key is None.
        """
        return await send_atomic(self._sender, self._name, operations)

    async def transact(self, function: Callable[[AsyncTransaction], Awaitable[T]]) -> T:
        """Runs a function as if nobody else used its keys meanwhile. Its writes take effect together when it returns.

        If a key that it has read has changed, it runs again, so it should have no other effects. When that lasts until
        the timeout, this raises `ConditionFailedError`. An exception of the function writes nothing.
        """
        return await transact(self._sender, self, function)

    def watch(
        self, prefix: Data = "", *, since: str = "now", all_changes: bool = False, cursors: bool = False
    ) -> AsyncWatch:
        """Follows changes, and resumes at another node by itself. A change may then come twice.

        `since` is "now", "start" to list all keys first, or a cursor; `cursors` adds the events that have one.
        `all_changes` skips no state of a key. A watch that falls behind the history raises `HistoryGoneError`, but one
        since "start" without `all_changes` lists the keys again.
        """
        query = {"prefix": quote(to_bytes(prefix), safe="")} | ({"changes": "all"} if all_changes else {})
        return AsyncWatch(self._sender, self._name, query, since, cursors)

    def lock(self, key: Data, *, ttl: Seconds = 15, wait: Seconds = math.inf) -> AsyncLock:
        """Entering it waits for the lock, through outages too, and raises `LockedError` after `wait`.

        Waiters get the lock in no particular order, and that of a dead holder after its TTL.
        """
        return AsyncLock(self._sender, self._name, to_text(key), to_seconds(ttl), to_seconds(wait))

    async def _send(self, operation: Operation, idempotency_key: str = "", stale: bool = False) -> Entry:
        call = to_call(operation, self._name)
        if stale:
            call.query["consistency"] = "stale"
        if idempotency_key:
            if not re.fullmatch("[!-~]{1,64}", idempotency_key):
                raise ValueError("an idempotency key has up to 64 printable ASCII characters, and no blank")
            call.headers["Idempotency-Key"], call.is_idempotent = idempotency_key, True
        return await self._sender.send(call, partial(entry_of_answer, operation))


async def _or_none(call: Awaitable[Entry]) -> Entry | None:
    try:
        return await call
    except NotDoneError as error:
        if error.type != "key-not-found":
            raise
        return None
