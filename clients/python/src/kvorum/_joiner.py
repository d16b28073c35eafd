"""Joins the concurrent calls of a keyspace into batches."""

import time
from functools import partial

from ._allowance import Allowance
from ._endpoint import Endpoint
from ._failure import Failure
from ._interrupts import raise_interrupt
from ._joined import JoinedCall
from ._lane import Lane
from ._operations import Entry, Operation, Put, to_bytes, to_call
from ._routes import Routes
from ._sender import Sender
from ._single import send_single
from ._tracing import trace_headers

_MAX_VALUE_BYTES = 4 << 10  # a larger value gains little, and would hold up the other lines


class Joiner:
    """A node answers a batch in order, so a slow line holds up the others.

    Therefore each shard has a lane for its reads and one for its writes. Calls go alone while their shard is unknown.
    """

    def __init__(self, sender: Sender, keyspace: str) -> None:
        self._sender = sender
        self._keyspace = keyspace
        self._routes = Routes(sender, keyspace)
        self._allowance = Allowance(sender)
        self._lanes: dict[tuple[int, bool], Lane] = {}
        self._callers: set[object] = set()

    async def send(self, operation: Operation) -> Entry | None:
        """Returns None for a missing key, and raises any other `Failure`."""
        caller = object()
        deadline = time.monotonic() + self._sender.cluster.timeout
        try:
            self._callers.add(caller)
            lane = self._lane_for(operation) if len(self._callers) > 1 else None
            if not lane and len(self._callers) > self._sender.cluster.max_calls:
                # The call would wait for a place anyway. Otherwise all calls of a first burst would go alone.
                await self._routes.wait_for_first_answer(self._sender.cluster.timeout / 4)
                lane = self._lane_for(operation)
            if not lane:
                entry = await self._send_alone(operation, deadline, None)
            elif isinstance(operation, Put) and len(operation.value) > _MAX_VALUE_BYTES:
                entry = await self._send_alone(operation, deadline, lane.leader)
            elif lane.is_free():
                entry = await lane.run_alone(partial(self._send_alone, operation, deadline, lane.leader))
            else:
                entry = await self._send_joined(operation, deadline, lane)
        except Failure as failure:
            if failure.is_result():
                self._allowance.note_served()
            raise
        finally:
            self._callers.discard(caller)
        self._allowance.note_served()
        return entry

    def _lane_for(self, operation: Operation) -> Lane | None:
        if self._allowance.is_paused():
            return None
        try:
            shard = self._routes.shard_of(to_bytes(operation.key))
        except RuntimeError as error:  # no thread can start
            raise_interrupt(error)
            return None
        if not shard:
            return None
        name = shard.id, operation.is_write
        if not (lane := self._lanes.get(name)):
            lane = self._lanes.setdefault(name, Lane(self._sender, self._keyspace, self._allowance))
        lane.leader = shard.leader
        return None if lane.is_paused() else lane

    async def _send_alone(self, operation: Operation, deadline: float, leader: Endpoint | None) -> Entry | None:
        call = to_call(operation, self._keyspace)
        call.caller_headers = trace_headers()
        call.deadline = deadline
        call.leader = leader
        return await send_single(self._sender, operation, call)

    async def _send_joined(self, operation: Operation, deadline: float, lane: Lane) -> Entry | None:
        call = JoinedCall(operation, deadline, trace_headers(), self._sender.runtime.signal())
        await lane.run_joined(call)
        if call.must_go_alone():
            if call.failure and not call.failure.may_be_due_to_one_line():
                # A proxy may allow no batches, the user may lack the right to some keys, or the values may be large.
                lane.pause()
            return await self._send_alone(operation, deadline, lane.leader)
        if failure := call.own_failure():
            raise failure
        return call.entry
