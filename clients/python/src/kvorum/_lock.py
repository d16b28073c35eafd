"""A key with a TTL that is renewed until it is released."""

import math
import time
from collections.abc import Callable

from ._config import Seconds, log, to_seconds
from ._errors import LockLostError
from ._failure import Failure
from ._lock_requests import LockRequests
from ._lock_waiter import LockWaiter
from ._operations import Check
from ._runtime import Process, Runtime, Signal, current_process
from ._sender import CLOSED
from ._state import ClientState

_KEY_GONE = "its key was deleted or changed, or has expired"


class AsyncLock:
    """A context manager for one use. It also excludes `kv lock` and the other clients.

    A process may be paused, and go on after another has taken the lock. So fence writes with `check`, `etag` or a
    transaction's `require`. Leaving the block raises `LockLostError` if the lock was lost. If no node answers while
    the block is entered or left, the lock may stay taken until its TTL.
    """

    etag = 0
    """The fencing token: each holder has a higher one."""

    def __init__(self, state: ClientState, keyspace: str, key: str, ttl: float, wait: float) -> None:
        if not 1 <= ttl < math.inf:
            raise ValueError("a lock needs a TTL of at least a second")
        self.key = key
        self._state = state
        self._requests = LockRequests(state, keyspace, key, ttl)
        self._waiter = LockWaiter(self._requests, wait, self._note_taken)
        self._process: Process | None = None  # the one that has entered it; a forked one doesn't hold it
        self._end = ""  # why it is no longer held
        self._is_released = False
        self._alarms: dict[Signal, Runtime] = {}  # of those that wait for the end
        # When the last request that was granted was sent. Otherwise a late answer would prolong a lost lock.
        self._renewed_at = -math.inf
        self._is_block_left: Callable[[], bool] = lambda: False

    @property
    def held(self) -> bool:
        """False once the key was changed, or after three fifths of the TTL without a renewal."""
        return self._time_left() > 0

    def check(self) -> Check:
        """Makes an atomic batch in the lock's keyspace fail unless the lock is still held."""
        return Check(self.key, if_match=self.etag)

    async def wait_lost(self, timeout: Seconds = math.inf) -> bool:
        """Returns True as soon as the lock is no longer held, or False after this time."""
        deadline = time.monotonic() + to_seconds(timeout)
        while (seconds := min(self._time_left(), deadline - time.monotonic())) > 0:
            await self._sleep(seconds)
        return not self.held

    async def __aenter__(self) -> AsyncLock:
        self._check_unused()
        self._requests.caller_headers = self._state.cluster.headers_of_caller()
        try:
            self._process = current_process()
            await self._waiter.take()
            self._requests.sender().runtime.start(self._renew)
            return self
        except Failure as failure:
            raise failure.error() from None
        except BaseException:
            await self._release()
            raise

    async def __aexit__(self, raised: type[BaseException] | None, *_: object) -> None:
        try:
            loss = "" if self.held else self._end
            was_gone = await self._release()
        except BaseException:
            await self._release()  # an interrupt may have come before the first try was under way
            raise
        if (loss or was_gone) and not raised and self._process == current_process():
            raise LockLostError(f"the lock {self.key!r} was lost: {loss or _KEY_GONE}")

    def _check_unused(self) -> None:
        if self._process:
            raise RuntimeError("a lock is for one use: ask the keyspace for another")

    def _note_taken(self, etag: int, sent_at: float) -> None:
        self._renewed_at = sent_at
        self.etag = etag

    async def _renew(self) -> None:
        ttl = self._requests.ttl
        while self.held and not self._state.is_closed:
            await self._sleep(max(self._renewed_at + ttl / 5 - time.monotonic(), ttl / 50))
            if self._is_block_left():
                await self._release()
            elif self.held and not self._state.is_closed:
                await self._renew_once()

    async def _renew_once(self) -> None:
        sent_at = time.monotonic()
        try:
            if not await self._requests.renew(self.etag):
                self._stop(_KEY_GONE)
            elif self.held:
                self._renewed_at = sent_at
        except Failure as failure:
            if not self._end:
                log.warning("the lock %r was not renewed: %s", self.key, failure)

    async def _release(self) -> bool:
        """Returns whether the key was gone. It may be called again, and then does only what is left to do."""
        if self._is_released or not self.etag or self._process != current_process():
            return False
        self._stop("it is released")
        return await self._requests.sender().runtime.shield(self._delete_key)

    async def _delete_key(self) -> bool:
        try:
            was_gone = not await self._requests.release(self.etag)
        except Failure as failure:  # the work of the block is done, and must not look failed
            log.warning("the lock %r may stay taken until its TTL: %s", self.key, failure)
            was_gone = False
        self._is_released = True
        return was_gone

    def _time_left(self) -> float:
        """After the client is closed, the lock counts as lost when its next renewal is due."""
        if self._end or not self.etag or self._process != current_process():
            return 0
        share, reason = (1 / 5, CLOSED) if self._state.is_closed else (3 / 5, "it was not renewed in time")
        left = self._renewed_at + self._requests.ttl * share - time.monotonic()
        if left <= 0:
            self._stop(reason)
        return left

    def _stop(self, reason: str) -> None:
        self._end = self._end or reason
        for alarm, runtime in self._alarms.copy().items():
            runtime.call_soon(alarm.set)

    async def _sleep(self, seconds: float) -> None:
        """Ends early when the lock ends, and at the moment when the client is closed."""
        sender = self._requests.sender()
        alarm = sender.runtime.signal()
        try:
            self._alarms[alarm] = sender.runtime
            if not self._end:
                await (alarm.wait(seconds) if self._state.is_closed else sender.sleep(seconds, alarm))
        finally:
            self._alarms.pop(alarm, None)
