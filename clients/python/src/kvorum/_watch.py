"""Follows one stream of server-sent events after the other."""

from __future__ import annotations

import math
import time
from collections import deque
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Literal
from urllib.parse import quote

from ._answer import Answer, parse_row
from ._config import log
from ._errors import Failure, HistoryGoneError, NotDoneError
from ._operations import entry_of_row
from ._runtime import pauses
from ._sender import NETWORK_ERRORS, Call, Sender

_MAX_UNAUTHENTICATED = 120  # a kubelet may take over a minute to replace the file of a token
_MAX_EVENT_BYTES = 8 << 20


@dataclass(frozen=True)
class Event:
    type: Literal["put", "delete", "expire", "start", "listed", "cursor"]
    """After "start" all keys follow as puts up to "listed", so a copy forgets what it has. That may happen again."""
    key: str = ""
    value: bytes = b""
    etag: int = 0
    cursor: str = ""
    """Of the type "cursor": the position after all events so far."""

    @property
    def text(self) -> str:
        return self.value.decode()


class _Stream:
    def __init__(self, answer: Answer) -> None:
        self.answer, self.opened_at = answer, time.monotonic()
        self._chunks, self._buffer = aiter(answer.stream), bytearray()

    async def next_fields(self) -> dict[bytes, bytes]:
        while (end := self._buffer.find(b"\n\n")) < 0:
            try:
                self._buffer += (await anext(self._chunks)).replace(b"\r", b"")
            except (StopAsyncIteration, *NETWORK_ERRORS) as error:
                raise Failure(self.answer.endpoint, f"the stream has ended: {error!r}").error() from None
            if len(self._buffer) > _MAX_EVENT_BYTES:
                raise self.unreadable()
        lines = [line.partition(b":") for line in bytes(self._buffer[:end]).split(b"\n")]
        del self._buffer[: end + 2]
        return {name: value.removeprefix(b" ") for name, _, value in lines}

    def event(self, name: bytes, data: bytes) -> Event | None:
        """None for heartbeats, and for the events of newer nodes."""
        row = parse_row(data)
        if name == b"gone":
            raise Failure(self.answer.endpoint, "the watch can't go on", 410, row.get("reason", "history-gone")).error()
        if name or not data:
            return Event("listed") if name == b"listed" else None
        if "type" not in row:  # to skip it could hide a change
            raise self.unreadable()
        entry = entry_of_row(row)
        return Event(row["type"], entry.key, entry.value, entry.etag)

    def unreadable(self) -> NotDoneError:
        return Failure(self.answer.endpoint, "an event of the watch is unreadable", 200).error()


class AsyncWatch:
    """A context manager and an iterator. Once it is entered, it misses no later write.

    Cancelling a read costs the connection, and restarts a list.
    """

    def __init__(self, sender: Sender, keyspace: str, query: dict[str, str], since: str, cursors: bool) -> None:
        self._sender, self._keyspace, self._query, self._cursor, self._cursors = sender, keyspace, query, since, cursors
        self._lists_again = since == "start" and "changes" not in query
        self._stream: _Stream | None = None
        self._events: deque[Event] = deque()
        self._backoff, self._rejected_at = pauses(), math.inf
        self._is_entered = self._is_closed = self._is_reading = False

    async def __aenter__(self) -> AsyncWatch:
        deadline = time.monotonic() + self._sender.config.timeout
        while not self._stream or self._cursor == "now":
            await self._advance(deadline)
        self._is_entered = True
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Ends the iteration, also that of another thread or task: at its next heartbeat."""
        self._is_closed = True
        if not self._is_reading:
            await self._disconnect()

    def __aiter__(self) -> AsyncIterator[Event]:
        return self

    async def __anext__(self) -> Event:
        if not self._is_entered:
            raise RuntimeError("use the watch in a with statement")
        self._is_reading = True
        try:
            while not self._events and not self._is_closed:
                await self._advance(math.inf)
        finally:
            self._is_reading = False
        if self._is_closed:
            await self._disconnect()
            raise StopAsyncIteration
        return self._events.popleft()

    async def _advance(self, deadline: float) -> None:
        stream = self._stream
        try:
            await (self._read(stream) if stream and not self._sender.pool.closed else self._connect())
        except BaseException as error:  # also a cancellation, after which the watch resumes
            await self._disconnect()
            if not isinstance(error, NotDoneError) or not (stream or self._is_entered) or not self._recovers(error):
                raise
            if not stream and not isinstance(error, HistoryGoneError):
                log.warning("a watch has no node, and keeps trying: %s", error)
            elif stream and time.monotonic() - stream.opened_at > 1:
                self._backoff = pauses()
            if not await self._sender.sleep_before(deadline, max(next(self._backoff), error._retry_after)):
                raise

    def _recovers(self, error: NotDoneError) -> bool:
        if isinstance(error, HistoryGoneError) and self._lists_again:
            self._cursor = "start"
            return True
        if error.type == "unauthenticated":
            self._rejected_at = min(self._rejected_at, time.monotonic())
            return time.monotonic() - self._rejected_at < _MAX_UNAUTHENTICATED
        return error._transient

    async def _connect(self) -> None:
        """Sends no "Accept: text/event-stream", with which nodes hide a 503 and a 410."""
        call = Call("GET", self._keyspace, query=self._query | {"from": quote(self._cursor, safe="")}, is_watch=True)
        self._stream, self._rejected_at = await self._sender.send(call, _Stream), math.inf
        if self._cursor == "start":
            self._events.append(Event("start"))

    async def _read(self, stream: _Stream) -> None:
        fields = await stream.next_fields()
        if event := stream.event(fields.get(b"event", b""), fields.get(b"data", b"")):
            self._events.append(event)
        if (cursor := fields.get(b"id", b"").decode()) and cursor != self._cursor:
            self._cursor = cursor
            if self._cursors:
                self._events.append(Event("cursor", cursor=cursor))

    async def _disconnect(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            await stream.answer.stream.aclose()
            await stream.answer.transport.aclose()
