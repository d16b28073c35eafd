"""Reads one stream of server-sent events."""

import math
import time
from dataclasses import dataclass
from typing import Literal

from ._answer import MALFORMED, Answer, parse_row
from ._channel import Patience
from ._failure import Failure
from ._interrupts import raise_interrupt
from ._operations import entry_of_row

_MAX_SILENCE = 15  # a node is silent for 8 s while a shard has no leader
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


class EventStream:
    def __init__(self, answer: Answer) -> None:
        self.opened_at = time.monotonic()
        self._endpoint = answer.endpoint
        self._connection = answer.connection
        self._connection.channel.patience = Patience(_MAX_SILENCE, math.inf)
        self._buffer = bytearray()

    async def read(self) -> tuple[Event | None, str]:
        """Returns the next event and its id. The event is None for heartbeats, and for the events of newer nodes."""
        fields = await self._read_fields()
        try:
            return self._event(fields.get(b"event", b""), fields.get(b"data", b"")), fields.get(b"id", b"").decode()
        except MALFORMED as error:  # to skip it could hide a change
            raise_interrupt(error)
            raise self._unreadable() from None

    def close(self) -> None:
        self._connection.close()

    async def _read_fields(self) -> dict[bytes, bytes]:
        while (end := self._buffer.find(b"\n\n")) < 0:
            if not (chunk := await self._connection.read_chunk()):
                raise Failure(self._endpoint, "the stream has ended")
            self._buffer += chunk.replace(b"\r", b"")
            if len(self._buffer) > _MAX_EVENT_BYTES:
                raise self._unreadable()
        lines = [line.partition(b":") for line in bytes(self._buffer[:end]).split(b"\n")]
        del self._buffer[: end + 2]
        return {name: value.removeprefix(b" ") for name, _, value in lines}

    def _event(self, name: bytes, data: bytes) -> Event | None:
        row = parse_row(data)
        if name == b"gone":
            raise Failure(self._endpoint, "the watch can't go on", 410, row.get("reason", "history-gone"))
        if name or not data:
            return Event("listed") if name == b"listed" else None
        entry = entry_of_row(row)
        return Event(row["type"], entry.key, entry.value, entry.etag)

    def _unreadable(self) -> Failure:
        return Failure(self._endpoint, "an event of the watch is unreadable", 200)
