"""Gathers the calls that may share a batch, and sends them in the background.

No caller sends for others, so a cancellation or an interrupt hits only its own call. The lane has no lock, which an
interrupt could leave taken: a call belongs to the thread that removes it from the queue, in one atomic step.
"""

import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial

from ._allowance import PAUSE, Allowance
from ._endpoint import Endpoint
from ._failure import refusal
from ._interrupts import raise_interrupt
from ._joined import JoinedCall, JoinedPart
from ._lines import send_lines
from ._runtime import Signal
from ._sender import Sender

_PATIENCE = 0.01  # how long calls wait for the latest request; it doubles with each further batch under way
_MAX_DOUBLINGS = 7
_MAX_BACKLOG_BATCHES = 4  # up to so many under way, a full batch leaves without waiting; more if they are small
_GATHERER_LEASE = 1


@dataclass(eq=False)
class _Request:
    began: float
    has_ended: bool = False


@dataclass
class _Gatherer:
    """The thread or task that will send the next batch. Its lease runs out if the application cancels it."""

    alarm: Signal
    active_until: float


class Lane:
    """Calls gather while the lane's latest request is under way, but don't wait long for a slow one."""

    def __init__(self, sender: Sender, keyspace: str, allowance: Allowance) -> None:
        self.leader: Endpoint | None = None
        self._sender = sender
        self._keyspace = keyspace
        self._allowance = allowance
        self._queue: dict[JoinedCall, bool] = {}
        self._latest = _Request(0, has_ended=True)
        self._batches: set[_Request] = set()
        self._gatherer = _Gatherer(sender.runtime.signal(), 0)
        self._paused_until = 0.0

    def pause(self) -> None:
        """Lets the calls of this lane go alone for a while."""
        self._paused_until = time.monotonic() + PAUSE

    def is_paused(self) -> bool:
        return bool(self._paused_until) and time.monotonic() < self._paused_until

    def is_free(self) -> bool:
        """Whether a new call has nothing to wait for."""
        return self._latest.has_ended and not self._queue and not self._batches

    async def run_alone[T](self, send: Callable[[], Awaitable[T]]) -> T:
        """Other calls gather meanwhile."""
        request = _Request(time.monotonic())
        try:
            self._latest = request
            return await send()
        finally:
            request.has_ended = True
            self._gatherer.alarm.set()

    async def run_joined(self, call: JoinedCall) -> None:
        """Returns when the call has ended."""
        try:
            self._queue[call] = True
            self._ensure_gatherer()
            if await call.ended.wait(self._sender.time_to_start(call.deadline)):
                return
            if self._queue.pop(call, False):
                call.failure = refusal("the call has waited too long behind others for its shard")
            elif not await call.ended.wait(call.deadline + 1 - time.monotonic()):  # a resolver may block a thread
                _abort(call, "its batch has not ended in time")
        finally:
            call.is_abandoned = True
            self._queue.pop(call, False)

    def _ensure_gatherer(self) -> None:
        """An interrupt or a race may lead to two gatherers, which does no harm."""
        if self._gatherer.active_until > time.monotonic():
            if len(self._queue) == self._allowance.lines():
                self._gatherer.alarm.set()
            return
        gatherer = _Gatherer(self._sender.runtime.signal(), time.monotonic() + _GATHERER_LEASE)
        try:
            self._sender.runtime.start(partial(self._gather_and_send, gatherer))
            self._gatherer = gatherer
        except RuntimeError as error:  # no thread can start
            raise_interrupt(error)
            self.pause()
            self._dissolve()

    async def _gather_and_send(self, gatherer: _Gatherer) -> None:
        while True:
            gatherer.alarm = self._sender.runtime.signal()
            gatherer.active_until = time.monotonic() + _GATHERER_LEASE
            if not self._queue or self._is_due():
                break
            await gatherer.alarm.wait(_PATIENCE)
        gatherer.active_until = 0  # a call that is not taken now starts the next gatherer
        if self.is_paused() or self._allowance.is_paused() or self._sender.pool.is_closed:
            self._dissolve()
        elif calls := self._take():
            await self._send(calls)
        elif self._queue:
            self._ensure_gatherer()

    def _is_due(self) -> bool:
        """A lane gets further requests only while places are spare. Otherwise a slow shard would take them all."""
        under_way = len(self._batches)
        if self._latest.has_ended and not under_way:
            return True
        patience = _PATIENCE * 2 ** min(max(under_way - 1, 0), _MAX_DOUBLINGS)
        is_overdue = time.monotonic() - self._latest.began >= patience
        lines = self._allowance.lines()
        has_room = under_way < _MAX_BACKLOG_BATCHES or under_way * lines < self._sender.cluster.max_calls
        is_full = len(self._queue) >= lines and has_room
        if not (self._latest.has_ended or is_overdue or is_full):
            return False
        return not under_way or self._sender.places.is_half_free()

    def _take(self) -> list[JoinedCall]:
        """A batch has the earliest deadline of its calls, so it takes only calls whose deadlines are close."""
        calls: list[JoinedCall] = []
        written = set()
        max_lines = self._allowance.lines()
        max_spread = self._sender.cluster.timeout / 20
        for call in self._queue.copy():
            if len(calls) == max_lines or (calls and call.deadline - calls[0].deadline > max_spread):
                break
            if not self._queue.pop(call, False):
                continue
            if call.key in written:  # a batch with a writer has each key once
                call.end()
                continue
            calls.append(call)
            if call.operation.is_write:
                written.add(call.key)
        return calls

    async def _send(self, calls: list[JoinedCall]) -> None:
        request = self._latest = _Request(time.monotonic())
        self._batches.add(request)
        try:
            if self._queue:
                self._ensure_gatherer()
            deadline = min([call.deadline for call in calls])
            new_part = partial(JoinedPart, "POST", self._keyspace, deadline=deadline, leader=self.leader)
            await send_lines(self._sender, list(calls), partial(new_part, on_locked=partial(self._leave, request)))
            await self._sender.runtime.let_others_run()  # the callers that come back at once get into the next batch
        finally:
            for call in calls:
                if not call.has_ended:
                    _abort(call, "the task that sent its batch was cancelled")
            self._leave(request)

    def _leave(self, request: _Request) -> None:
        """No call waits for this batch any longer: it has ended, or all its open lines wait for locked keys."""
        self._batches.discard(request)
        request.has_ended = True
        self._gatherer.alarm.set()

    def _dissolve(self) -> None:
        for call in self._queue.copy():
            if self._queue.pop(call, False):
                call.end()


def _abort(call: JoinedCall, reason: str) -> None:
    call.failure = refusal(reason)
    call.in_doubt = call.operation.is_write
    call.end()
