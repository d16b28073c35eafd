"""Sends a call once, and judges the health of its endpoint by the outcome."""

import math
import time
from collections.abc import Callable
from functools import partial

from ._answer import Answer
from ._call import Call
from ._channel import Patience
from ._config import log
from ._connection import Connection
from ._endpoint import MAX_SILENCE, Endpoint
from ._failure import Failure
from ._interrupts import raise_interrupt
from ._pool import Pool

_MAX_NODE_TIMEOUT = 60


class Attempt:
    def __init__(self, call: Call, endpoint: Endpoint, pool: Pool, headers: dict[str, str]) -> None:
        self._call = call
        self._endpoint = endpoint
        self._pool = pool
        self._headers = {"host": endpoint.authority, **headers, **call.headers}
        if call.method not in ("GET", "HEAD"):
            self._headers["content-length"] = str(len(call.body))
        self._began = time.monotonic()
        self._connection: Connection | None = None

        time_left = min(max(call.time_left(), 0.001), _MAX_NODE_TIMEOUT)
        silence = time_left if call.waits_for_locked_key else min(call.max_silence, time_left)
        self._connecting = Patience(silence, call.deadline, partial(endpoint.note_wait, self._began))
        self._waiting = self._connecting
        self._node_timeout = silence - min(1, silence / 4)  # the node gives up first, so that its answer arrives
        if not call.is_repeatable():
            self._waiting = Patience(time_left, call.deadline, self._connecting.on_silence)
            self._node_timeout = max(self._node_timeout, time_left / 2)
        self._line_seconds = call.line.begin_attempt() if call.line else 0
        if self._line_seconds:  # a wait in line is no silence of the node
            self._waiting = Patience(self._waiting.max_silence + self._line_seconds, call.deadline + self._line_seconds)

    async def run[T](self, read: Callable[[Answer], T]) -> T:
        """`read` takes each answer that isn't a node's error, and may raise a `Failure`."""
        try:
            answer = await self._exchange()
            result = answer.read_with(read)
        except Failure as failure:
            self._end_failed(failure)
            raise
        except BaseException:  # a cancellation or an interrupt
            if self._line_seconds and self._connection:
                self._connection.close()
            else:
                self._end_unanswered()
            raise
        if not self._call.is_watch:
            self._pool.give_back(self._endpoint, answer.connection)
        return result

    async def _exchange(self) -> Answer:
        call = self._call
        connection = self._connection = await self._pool.borrow(self._endpoint, self._connecting)
        connection.channel.patience = self._waiting
        try:
            if call.line and self._line_seconds:
                call.line.channel = connection.channel
            head = await connection.request(call.method, self._target(), self._headers, call.body)
        finally:
            if call.line:
                call.line.channel = None
                call.deadline += min(time.monotonic() - self._began, self._line_seconds)
        self._endpoint.note_answer()
        answer = Answer(self._endpoint.url, head, connection)
        self._report_timing(answer)
        if call.is_watch and answer.status == 200 and answer.media_type() == "text/event-stream":
            return answer
        answer.body = await connection.read_body(call.max_answer_bytes)
        if len(answer.body) > call.max_answer_bytes:
            raise Failure(self._endpoint.url, "the answer is too large", answer.status)
        answer.raise_problem()
        if call.is_watch:
            raise answer.foreign()
        return answer

    def _report_timing(self, answer: Answer) -> None:
        if not self._call.explain or "server-timing" not in answer.headers:
            return
        try:
            self._call.explain(answer.headers["server-timing"])
        except Exception as error:  # the caller must learn the outcome of its write
            raise_interrupt(error)
            log.exception("the function that was given as explain has failed")

    def _target(self) -> str:
        call = self._call
        query = call.query if call.is_watch else call.query | {"timeout": f"{math.ceil(self._node_timeout * 1000)}ms"}
        if call.line:
            query |= call.line.query(self._line_seconds)
        if call.explain:
            query |= {"explain": "true"}
        parameters = "&".join(map("=".join, query.items()))
        return f"{self._endpoint.path}/{'watch' if call.is_watch else 'kv'}/{call.keyspace}{call.path}?{parameters}"

    def _end_failed(self, failure: Failure) -> None:
        if failure.is_silence:
            self._end_unanswered()
            return
        is_blamed = failure.is_transient() and not failure.is_locked_key() and not self._was_short_of_time(failure)
        if is_blamed and failure.status:
            self._endpoint.note_refusal()
        elif is_blamed:
            self._endpoint.note_break()
        if failure.is_outage():
            self._drop_connection()  # behind one name, the next connection may lead to another node
            if is_blamed:
                self._drop_older_connections()
        elif self._connection:
            self._pool.give_back(self._endpoint, self._connection)

    def _was_short_of_time(self, failure: Failure) -> bool:
        """Whether a node has used up a timeout in which a sound node might have failed too."""
        has_timed_out = failure.status in (503, 504) and time.monotonic() - self._began >= self._node_timeout * 3 / 4
        return has_timed_out and self._node_timeout < MAX_SILENCE

    def _end_unanswered(self) -> None:
        self._drop_connection()
        if self._endpoint.note_wait(self._began):
            self._drop_older_connections()

    def _drop_connection(self) -> None:
        if self._connection:
            self._connection.close()
            self._endpoint.note_failed_address(self._connection.channel.address)

    def _drop_older_connections(self) -> None:
        """Behind a Service, the connections that have answered since this attempt began lead to other nodes."""
        self._pool.close_idle(self._endpoint, self._began)
