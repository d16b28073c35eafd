"""Follows one stream of events after the other."""

import math
import time
from collections import deque
from collections.abc import AsyncIterator
from urllib.parse import quote

from ._backoff import Backoff
from ._call import Call
from ._config import log
from ._events import Event, EventStream
from ._failure import Failure
from ._sender import Sender
from ._state import ClientState

_MAX_UNAUTHENTICATED = 120  # a kubelet may take over a minute to replace the file of a token
_MAX_PAUSE = 60


class AsyncWatch:
    """A context manager and an iterator. Once it is entered, it misses no later write.

    Cancelling a read costs the connection. The next read resumes, and may repeat some keys of a list.
    """

    def __init__(self, state: ClientState, keyspace: str, query: dict[str, str], since: str, cursors: bool) -> None:
        self._state = state
        self._keyspace = keyspace
        self._query = query
        self._reports_cursors = cursors
        self._lists_after_missed_changes = since == "start" and "changes" not in query
        self._cursor = since  # it is "start" until the list is complete
        self._list_cursor = ""  # the position in a list that is not complete
        self._has_listed = False
        self._stream: EventStream | None = None
        self._sender: Sender | None = None  # of the process and event loop that own the stream
        self._events: deque[Event] = deque()
        self._backoff = Backoff()
        self._rejected_at = math.inf
        self._is_entered = self._is_closed = self._is_reading = False

    async def __aenter__(self) -> AsyncWatch:
        deadline = time.monotonic() + self._state.cluster.timeout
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
            self._disconnect()

    def __aiter__(self) -> AsyncIterator[Event]:
        return self

    async def __anext__(self) -> Event:
        if event := await self._next():
            return event
        raise StopAsyncIteration

    async def _next(self) -> Event | None:
        if not self._is_entered:
            raise RuntimeError("use the watch in a with statement")
        try:
            self._is_reading = True
            while not self._events and not self._is_closed:
                await self._advance(math.inf)
        finally:
            self._is_reading = False
        if self._is_closed:
            self._disconnect()
            return None
        return self._events.popleft()

    async def _advance(self, deadline: float) -> None:
        sender = self._state.local().sender
        if sender is not self._sender or self._state.is_closed:
            self._disconnect()
        stream = self._stream
        try:
            await (self._read(stream) if stream else self._connect(sender))
            return
        except Failure as caught:
            failure = caught
        except BaseException:  # a cancellation or an interrupt, after which the watch resumes
            self._disconnect()
            raise
        self._disconnect()
        if not (stream or self._is_entered) or not self._recovers(failure):
            raise failure.error()
        if not stream and failure.type != "history-gone":
            log.warning("no node serves a watch; the client keeps trying: %s", failure)
        elif stream and time.monotonic() - stream.opened_at > 1:
            self._backoff = Backoff()
        if not await sender.sleep_before(
            deadline, max(self._backoff.next_pause(), min(failure.retry_after, _MAX_PAUSE))
        ):
            raise failure.error()

    def _recovers(self, failure: Failure) -> bool:
        is_listing = self._cursor == "start"
        if failure.type == "history-gone" and (is_listing or self._lists_after_missed_changes):
            self._cursor, self._list_cursor = "start", ""
            return True
        if failure.type == "unauthenticated":
            self._rejected_at = min(self._rejected_at, time.monotonic())
            return time.monotonic() - self._rejected_at < _MAX_UNAUTHENTICATED
        return failure.is_transient()

    async def _connect(self, sender: Sender) -> None:
        """Sends no "Accept: text/event-stream", with which nodes hide a 503 and a 410."""
        call = Call("GET", self._keyspace, is_watch=True)
        position = self._cursor
        if position == "start":
            call.headers["prefer"] = "resumable-list"
            position = self._list_cursor or "start"
        call.query = self._query | {"from": quote(position, safe="")}
        self._stream = await sender.send(call, EventStream)
        self._sender = sender
        self._rejected_at = math.inf
        if position == "start":
            if self._has_listed:
                log.warning("a watch of the keyspace %s can't resume, and lists all keys again", self._keyspace)
            self._has_listed = True
            self._events.append(Event("start"))

    async def _read(self, stream: EventStream) -> None:
        """Moves a cursor only after its event is queued, so that an interrupt in between skips nothing."""
        event, cursor = await stream.read()
        if event:
            self._events.append(event)
        if not cursor or cursor == self._cursor:
            return
        if self._cursor == "start" and event and event.type != "listed":
            self._list_cursor = cursor
            return
        self._cursor = cursor
        if self._reports_cursors:
            self._events.append(Event("cursor", cursor=cursor))

    def _disconnect(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            stream.close()
