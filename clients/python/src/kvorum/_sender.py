"""Repeats a request by the rules that clients/cases.json has for all clients."""

import math
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from ._answer import Answer
from ._attempt import Attempt
from ._backoff import Backoff
from ._call import Call
from ._cluster import Cluster
from ._endpoint import Endpoint
from ._failure import Failure, refusal
from ._line import LineWait
from ._places import Places
from ._pool import Pool
from ._runtime import Runtime, Signal, current_process
from ._writers import Writers

CLOSED = "the client is closed"

_MIN_ATTEMPT = 0.05  # an attempt with less time would only turn a refusal into an unknown outcome
_TOKEN_RELOAD_INTERVAL = 10


@dataclass(eq=False)
class _KeyIsLocked(Exception):
    """Makes a call give back its place and its writer before it waits for a locked key."""

    failure: Failure


class Sender:
    """Has the connections of one process, or of one event loop. Its methods raise `Failure`."""

    def __init__(self, cluster: Cluster, runtime: Runtime, writers: Writers) -> None:
        self.cluster = cluster
        self.runtime = runtime
        self.process = current_process()
        self.pool = Pool(cluster, runtime)
        self.places = Places(cluster.max_calls, runtime)
        self.rate_limited_until = -math.inf
        self._lock_waits = Places(max(cluster.max_calls // 4, 1), runtime)
        self._writers = writers
        self._sleepers: set[Signal] = set()
        self._lines: set[LineWait] = set()

    async def send[T](self, call: Call, read: Callable[[Answer], T]) -> T:
        """`read` takes each answer that isn't a node's error, and may raise a `Failure`."""
        if call.caller_headers is None:
            call.caller_headers = self.cluster.headers_of_caller()
        call.deadline = call.deadline or time.monotonic() + self.cluster.timeout
        call.max_silence = min(max(call.time_left() / 3, 0.5), 4)
        if call.line:
            return await self._send_in_line(call, call.line, read)
        if call.is_for_lock or call.is_watch:
            return await self._send_with_writer(call, read)
        call.has_ordinary_place = True
        try:
            return await self.places.run(
                self.time_to_start(call.deadline),
                partial(self._send_with_writer, call, read),
                otherwise=partial(self._send_without_place, call, read),
            )
        except _KeyIsLocked as locked:
            failure = locked.failure
        return await self._send_for_locked_key(call, read, failure)

    def time_to_start(self, deadline: float) -> float:
        """How long a call may wait behind others. A later start would likely end in doubt."""
        return deadline - self.cluster.timeout / 4 - time.monotonic()

    async def attempt[T](self, call: Call, endpoint: Endpoint, read: Callable[[Answer], T]) -> T:
        headers = self.cluster.headers | call.caller_headers if call.caller_headers else self.cluster.headers
        call.sent_token = self.cluster.token.get(_TOKEN_RELOAD_INTERVAL)
        if call.sent_token:
            headers = headers | {"authorization": "Bearer " + call.sent_token}
        return await Attempt(call, endpoint, self.pool, headers).run(read)

    async def sleep(self, seconds: float, alarm: Signal | None = None) -> None:
        """Ends early when the alarm is set, or when the client is closed."""
        alarm = alarm or self.runtime.signal()
        try:
            self._sleepers.add(alarm)
            if not self.pool.is_closed:
                await alarm.wait(seconds)
        finally:
            self._sleepers.discard(alarm)

    async def sleep_before(self, deadline: float, pause: float) -> bool:
        """Returns False if no time is left for an attempt."""
        if deadline - time.monotonic() - pause < _MIN_ATTEMPT:
            return False
        await self.sleep(pause)
        return time.monotonic() < deadline

    def close(self) -> None:
        """May be called from any thread. The calls under way end with their present attempt."""
        self.pool.close()
        for alarm in self._sleepers.copy():
            self.runtime.call_soon(alarm.set)
        for line in self._lines.copy():
            line.leave()

    async def _send_in_line[T](self, call: Call, line: LineWait, read: Callable[[Answer], T]) -> T:
        try:
            self._lines.add(line)
            return await self._send_with_writer(call, read)
        finally:
            self._lines.discard(line)

    async def _send_without_place[T](self, call: Call, read: Callable[[Answer], T]) -> T:
        if not call.outwaits_rate_limits or self.rate_limited_until < call.deadline - self.cluster.timeout:
            raise refusal(f"the call has waited too long behind {self.cluster.max_calls} others")
        call.deadline = max(self.rate_limited_until, time.monotonic()) + self.cluster.timeout
        return await self.send(call, read)  # the calls before it were waiting for a rate limit

    async def _send_for_locked_key[T](self, call: Call, read: Callable[[Answer], T], failure: Failure) -> T:
        """Such calls share a quarter of the places, so that one locked key can't stop the calls for other keys."""

        async def give_up() -> T:
            raise failure

        async def send_in_place() -> T:
            send = partial(self._send_with_writer, call, read)
            return await self.places.run(self.time_to_start(call.deadline), send, otherwise=give_up)

        call.has_ordinary_place = False
        call.query.pop("writer", None)
        return await self._lock_waits.run(self.time_to_start(call.deadline), send_in_place, otherwise=give_up)

    async def _send_with_writer[T](self, call: Call, read: Callable[[Answer], T]) -> T:
        if call.is_repeatable() or not call.takes_writer or self._writers.are_refused_in(call.keyspace):
            return await self._repeat(call, read)
        writer = self._writers.take()
        call.query["writer"] = next(writer)
        try:
            result = await self._repeat(call, read)
        except BaseException as error:
            # A cancelled wait is repeated to learn its outcome, which a later use of its writer would hide.
            if isinstance(error, Failure) or not call.line:
                self._writers.give_back(writer)
            raise
        self._writers.give_back(writer)
        if "writer" not in call.query:
            self._writers.note_refusal(call.keyspace)
        return result

    async def _repeat[T](self, call: Call, read: Callable[[Answer], T]) -> T:
        backoff = Backoff()
        endpoint = self.cluster.choose(call.not_before, call.deadline, call.leader)
        failure: Failure | None = None
        try:
            while True:
                self._check_usable(call)
                call.prepare_attempt()
                # A write in doubt must keep its writer's number, so it stays in its place.
                if failure and call.waits_for_locked_key and call.has_ordinary_place and not call.in_doubt:
                    raise _KeyIsLocked(failure)
                try:
                    return await self.attempt(call, endpoint, read)
                except Failure as caught:
                    failure = caught
                call.note_failure(failure)
                pause = 0.0
                if "writer" in call.query and not call.in_doubt and failure.may_be_due_to_writer():
                    del call.query["writer"]
                elif failure.is_transient() and (call.is_repeatable() or not call.in_doubt):
                    pause = backoff.next_pause()
                    self._hold_back(call, endpoint, failure, pause)
                elif failure.status != 401 or self.cluster.token.get(0) == call.sent_token:
                    raise failure
                endpoint = await self._wait_for_endpoint(call, failure, pause)
        except Failure as last:
            last.in_doubt = call.in_doubt
            raise

    def _check_usable(self, call: Call) -> None:
        if self.pool.is_closed and (call.not_before or not call.outlives_client):
            raise refusal(CLOSED)
        if self.process != current_process():
            raise refusal("the call belongs to the parent process")

    def _hold_back(self, call: Call, endpoint: Endpoint, failure: Failure, pause: float) -> None:
        free_at = call.not_before[endpoint] = time.monotonic() + max(failure.retry_after, pause)
        if failure.is_rate_limit():
            self.rate_limited_until = max(self.rate_limited_until, free_at)
            if call.outwaits_rate_limits:
                call.deadline = max(call.deadline, free_at + self.cluster.timeout)

    async def _wait_for_endpoint(self, call: Call, failure: Failure, pause: float) -> Endpoint:
        """Returns the endpoint of the next attempt when it is free. Raises the failure if that would be too late."""
        deadline = min(call.deadline, time.monotonic() + call.time_left_to_repeat())
        endpoint = self.cluster.choose(call.not_before, deadline - _MIN_ATTEMPT, None)
        failure.retry_after = max(pause, call.not_before.get(endpoint, 0) - time.monotonic())
        if not await self.sleep_before(deadline, failure.retry_after) or call.time_left_to_repeat() <= 0:
            raise failure
        return endpoint
