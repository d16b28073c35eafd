"""Waits until a lock is free, and takes it."""

import os
import random
import secrets
import socket
import time
from collections.abc import Callable
from dataclasses import replace

from ._backoff import Backoff
from ._config import log
from ._endpoint import Endpoint
from ._errors import LockedError
from ._failure import Failure, refusal
from ._lock_requests import LockRequests
from ._operations import NO_ETAG, Delete, Entry, Get, Operation, Put

_MAX_POLL_INTERVAL = 30


class LockWaiter:
    """Waiters may share a rate limit with the holder, whose renewals must get through.

    So each 429 doubles the interval of the polls, and each poll without one shortens it a little.
    """

    def __init__(self, requests: LockRequests, wait: float, on_taken: Callable[[int, float], None]) -> None:
        """`on_taken` gets the ETag and the time of the request, even if the caller is cancelled meanwhile."""
        self._requests = requests
        self._wait = wait
        self._on_taken = on_taken
        self._holder = b""
        self._obstacle: Failure | None = None  # None while the lock is known to be held
        self._in_doubt = False
        self._not_before: dict[Endpoint, float] = {}
        self._poll_interval = 0.0

    async def take(self) -> None:
        self._holder = f"process {os.getpid()} on {socket.gethostname()} ({secrets.token_urlsafe(16)})".encode()
        deadline = time.monotonic() + self._wait
        backoff = Backoff()
        while not await self._try_to_take():
            await self._pause(backoff.next_pause(), deadline)
            while await self._seems_held():  # a read costs less than a write that fails
                await self._pause(backoff.next_pause(), deadline)

    async def _try_to_take(self) -> bool:
        try:
            self._obstacle = None
            return await self._requests.sender().runtime.shield(self._put)
        except Failure as failure:
            self._note_failure(failure)
            return False

    async def _put(self) -> bool:
        sent_at = time.monotonic()
        taken = await self._send(Put(self._requests.key, self._holder, ttl=self._requests.ttl, if_absent=True))
        if not taken:
            return False
        if not taken.etag:
            raise replace(refusal(NO_ETAG), in_doubt=True)
        self._on_taken(taken.etag, sent_at)
        return True

    async def _seems_held(self) -> bool:
        try:
            found = await self._send(Get(self._requests.key))
            if found and found.value == self._holder:  # a request whose answer was lost has taken it
                await self._send(Delete(self._requests.key, if_match=found.etag))
            elif found:
                self._obstacle, self._in_doubt = None, False
        except Failure as failure:
            if not failure.is_transient():
                return False  # the write tells whether it is final: a user may lack only the right to read
            if failure.status != 429:
                self._note_failure(failure)
            return True
        return found is not None

    def _note_failure(self, failure: Failure) -> None:
        """Raises the failure unless waiting may help."""
        self._in_doubt |= failure.in_doubt
        self._obstacle = failure
        if not failure.is_transient():
            raise replace(failure, in_doubt=self._in_doubt) from None
        log.warning("no node has served the request for the lock %r: %s", self._requests.key, failure)

    async def _pause(self, backoff: float, deadline: float) -> None:
        """Raises the last obstacle if no endpoint may be asked before the deadline."""
        sender = self._requests.sender()
        now = time.monotonic()
        free_at = min(self._not_before.get(endpoint, now) for endpoint in sender.cluster.endpoints)
        pause = max(backoff, free_at - now, self._poll_interval * random.uniform(0.5, 1))
        if now < deadline:
            await sender.sleep(min(pause, deadline - now))
        if max(now, free_at) < deadline:
            return
        if self._obstacle:
            raise replace(self._obstacle, in_doubt=self._in_doubt)
        held = f"the lock {self._requests.key!r} is held"
        raise replace(refusal(held), in_doubt=True) if self._in_doubt else LockedError(held)

    async def _send(self, operation: Operation) -> Entry | None:
        call = self._requests.call_for(operation)
        call.not_before = self._not_before
        try:
            return await self._requests.send_conditional(operation, call)
        finally:
            if call.rate_limits_met:
                interval = max(self._poll_interval, 1) * 2 ** min(call.rate_limits_met, 5)
                self._poll_interval = min(interval, _MAX_POLL_INTERVAL)
            else:
                self._poll_interval *= 0.95
