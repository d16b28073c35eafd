"""HTTP/1.1 over a channel. h11 writes and parses the messages."""

import time

import h11

from ._channel import Channel
from ._failure import Failure
from ._interrupts import raise_interrupt

_MAX_HEAD_BYTES = 100 << 10


class Connection:
    """One caller uses it at a time. After an exception of any kind, that caller must close it."""

    def __init__(self, channel: Channel) -> None:
        self.channel = channel
        self.opened_at = self.used_at = time.monotonic()
        self._http = h11.Connection(h11.CLIENT, _MAX_HEAD_BYTES)

    async def request(self, method: str, target: str, headers: dict[str, str], body: bytes) -> h11.Response:
        """Returns the head of the response."""
        try:
            await self.channel.send(self._encode(method, target, headers, body))
        except Failure as failure:
            if failure.is_silence:
                raise
            # A server may refuse a large body and close the connection. Its answer can still be read.
        while not isinstance(event := await self._next_event(), h11.Response):
            pass  # an informational response
        return event

    async def read_chunk(self) -> bytes:
        """Returns no bytes at the end of the body."""
        event = await self._next_event()
        return bytes(event.data) if isinstance(event, h11.Data) else b""

    async def read_body(self, max_bytes: int) -> bytes:
        """Stops as soon as it has more than so many bytes."""
        body = bytearray()
        while len(body) <= max_bytes and (chunk := await self.read_chunk()):
            body += chunk
        return bytes(body)

    def is_reusable(self) -> bool:
        """Whether the exchange is complete, nothing has followed it, and the server keeps the connection."""
        is_complete = self._http.our_state is h11.DONE and self._http.their_state is h11.DONE
        return is_complete and self._http.trailing_data == (b"", False)

    def close(self) -> None:
        self.channel.close()

    def _encode(self, method: str, target: str, headers: dict[str, str], body: bytes) -> bytes:
        events = h11.Request(method=method, target=target, headers=list(headers.items())), h11.Data(body)
        try:
            if self._http.our_state is h11.DONE:
                self._http.start_next_cycle()
            return b"".join([self._http.send(event) or b"" for event in (*events, h11.EndOfMessage())])
        except h11.ProtocolError as error:
            raise_interrupt(error)
            raise

    async def _next_event(self) -> object:
        is_closed = False
        while True:
            try:
                event = self._http.next_event()
            except h11.ProtocolError as error:
                raise_interrupt(error)
                detail = "the connection was closed" if is_closed else f"the answer is not HTTP: {error}"
                raise Failure(self.channel.url, detail) from None
            if event is not h11.NEED_DATA:
                return event
            data = await self.channel.receive()
            is_closed = not data
            self._http.receive_data(data)
