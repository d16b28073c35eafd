"""The requests of one lock. They are never joined, because nodes keep a reserve of a rate limit for single ones."""

import time

from ._call import Call
from ._failure import Failure
from ._operations import Delete, Entry, Operation, Touch, to_call
from ._sender import Sender
from ._single import send_single
from ._state import ClientState


class LockRequests:
    def __init__(self, state: ClientState, keyspace: str, key: str, ttl: float) -> None:
        self.keyspace = keyspace
        self.key = key
        self.ttl = ttl
        self.caller_headers: dict[str, str] = {}
        """Those of the caller that has entered the lock. Its requests are sent by other threads or tasks."""
        self._state = state

    def sender(self) -> Sender:
        return self._state.local().sender

    def call_for(self, operation: Operation) -> Call:
        call = to_call(operation, self.keyspace)
        call.caller_headers = self.caller_headers
        call.is_for_lock = True
        call.deadline = time.monotonic() + min(self._state.cluster.timeout, self.ttl * 2 / 5)
        return call

    async def renew(self, etag: int) -> bool:
        """Returns whether the key still had this ETag."""
        touch = Touch(self.key, self.ttl, if_match=etag)
        call = self.call_for(touch)
        call.is_idempotent = True  # so renewals work while a shard has no room for writers
        return bool(await self.send_conditional(touch, call))

    async def release(self, etag: int) -> bool:
        """Returns whether the key still had this ETag."""
        delete = Delete(self.key, if_match=etag)
        call = self.call_for(delete)
        call.outlives_client = True
        return bool(await self.send_conditional(delete, call))

    async def send_conditional(self, operation: Operation, call: Call) -> Entry | None:
        """Returns None if the key is missing, or if the condition doesn't hold."""
        try:
            return await send_single(self.sender(), operation, call)
        except Failure as failure:
            if failure.type != "precondition-failed":
                raise
            return None
