"""Waits in the line of a lock, and takes it. Where the cluster has no lines, it polls."""

import os
import random
import secrets
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ._backoff import Backoff
from ._call import Call
from ._config import log
from ._endpoint import Endpoint
from ._errors import LockedError
from ._failure import Failure, refusal
from ._line import MAX_LINE_WAIT, LineWait
from ._lock_requests import LockRequests
from ._operations import NO_ETAG, Delete, Entry, Get, Operation, Put
from ._sender import CLOSED

_MAX_POLL_INTERVAL = 30

# A request waits as long as its waiter has waited so far. So a frozen node is found soon at first.
_MIN_LINE_WAIT = 10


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
        self._has_lines = wait > 0

    async def take(self) -> None:
        self._holder = f"process {os.getpid()} on {socket.gethostname()} ({secrets.token_urlsafe(16)})".encode()
        since = time.monotonic()
        deadline = since + self._wait
        backoff = Backoff()
        while True:
            now = time.monotonic()
            seconds = max(min(max(now - since, _MIN_LINE_WAIT), MAX_LINE_WAIT, deadline - now), 0)
            if await self._try_to_take(LineWait(since, seconds)):
                return
            returns_to_line = self._has_lines and not self._obstacle
            has_waited_fully = returns_to_line and time.monotonic() - now >= seconds
            await self._pause(0 if has_waited_fully else backoff.next_pause(), deadline)
            # A read costs less than a write that fails. It also finds a lock that was taken unknowingly.
            while not returns_to_line and await self._seems_held():
                returns_to_line = self._has_lines and not self._obstacle
                await self._pause(backoff.next_pause(), deadline)

    async def _try_to_take(self, line: LineWait) -> bool:
        put = Put(self._requests.key, self._holder, ttl=self._requests.ttl, if_absent=True)
        call = self._requests.call_for(put)
        try:
            self._obstacle = None
            if self._has_lines:
                return await self._put_in_line(put, call, line)
            return bool(await self._requests.sender().runtime.shield(partial(self._put, put, call, time.monotonic())))
        except Failure as failure:
            if self._has_lines and failure.type in ("bad-parameter", "not-available"):
                self._has_lines = False
                self._in_doubt |= failure.in_doubt
                return await self._try_to_take(line)
            self._note_failure(failure)
            return False

    async def _put_in_line(self, put: Put, call: Call, line: LineWait) -> bool:
        """A cancellation or the client's end cuts the wait short. The put is then repeated to learn its outcome."""

        async def repeat() -> int:
            line.leave()
            call.deadline, call.outlives_client = self._requests.call_for(put).deadline, True
            self._not_before.clear()
            return await self._put(put, call, sent_at)

        async def repeat_quietly() -> None:
            with suppress(Failure):  # the lock may stay taken until its TTL, and the cancellation goes on
                await repeat()

        call.line, sent_at = line, time.monotonic()
        sender = self._requests.sender()
        try:
            etag = await self._put(put, call, sent_at)
        except Failure as failure:
            if not (failure.in_doubt and sender.pool.is_closed):
                raise
            if etag := await repeat():
                await self._requests.release(etag)
            raise refusal(CLOSED) from None
        except GeneratorExit:
            raise
        except BaseException:
            await sender.runtime.shield(repeat_quietly)
            raise
        return bool(etag) and (time.monotonic() - sent_at < self._requests.ttl / 5 or await self._renew(etag))

    async def _renew(self, etag: int) -> bool:
        """The client can't know when during its wait it has got the lock, so a long wait ends with a renewal."""
        sent_at = time.monotonic()
        try:
            is_held = await self._requests.renew(etag)
        except Failure as failure:
            self._on_taken(0, sent_at)
            raise replace(failure, in_doubt=True) from None
        self._on_taken(etag if is_held else 0, sent_at)
        return is_held

    async def _put(self, put: Put, call: Call, sent_at: float) -> int:
        """Returns the ETag, or 0 if the lock is held."""
        taken = await self._send(put, call)
        if not taken:
            return 0
        if not taken.etag:
            raise replace(refusal(NO_ETAG), in_doubt=True)
        self._on_taken(taken.etag, sent_at)
        return taken.etag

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

    async def _send(self, operation: Operation, call: Call | None = None) -> Entry | None:
        call = call or self._requests.call_for(operation)
        call.not_before = self._not_before
        try:
            return await self._requests.send_conditional(operation, call)
        finally:
            if call.rate_limits_met:
                interval = max(self._poll_interval, 1) * 2 ** min(call.rate_limits_met, 5)
                self._poll_interval = min(interval, _MAX_POLL_INTERVAL)
            else:
                self._poll_interval *= 0.95
