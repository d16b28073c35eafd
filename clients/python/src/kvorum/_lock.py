"""A key with a TTL that is renewed until it is released."""

from __future__ import annotations

import math
import os
import secrets
import socket
import time
from functools import partial

from ._config import log
from ._errors import (
    ConditionFailedError,
    KvorumError,
    LockedError,
    LockLostError,
    OutcomeUnknownError,
    unknown_if,
)
from ._operations import Check, Delete, Entry, Get, Operation, Put, Touch, entry_of_answer, to_call
from ._runtime import pauses
from ._sender import Sender

NO_ETAG = "the answer has no ETag: a proxy must keep that header"
_KEY_GONE = "its key was deleted or changed, or has expired"


class AsyncLock:
    """A context manager for one use. It also excludes `kv lock` and the other clients.

    A process may be paused, and go on after another has taken the lock. So fence writes with `check`, `etag` or a
    transaction's `require`. Leaving the block raises `LockLostError` if the lock was lost. If entering fails or is
    interrupted, the lock may stay taken until its TTL.
    """

    etag = 0
    """The fencing token: each holder has a higher one."""

    def __init__(self, sender: Sender, keyspace: str, key: str, ttl: float, wait: float) -> None:
        if not 1 <= ttl < math.inf:
            raise ValueError("a lock needs a TTL of at least a second")
        self.key, self._sender, self._keyspace, self._ttl, self._wait = key, sender, keyspace, ttl, wait
        self._pid = 0  # of the process that has entered it; one that is forked doesn't hold it
        self._end = ""  # why it is no longer held
        self._ended = sender.runtime.Semaphore(0)
        # When the last request that was granted was sent. Otherwise a late answer would prolong a lost lock.
        self._renewed_at = -math.inf

    @property
    def held(self) -> bool:
        """False once the key was changed, or after three fifths of the TTL without a renewal."""
        return self._time_left() > 0

    def check(self) -> Check:
        """Makes an atomic batch in the lock's keyspace fail unless the lock is still held."""
        return Check(self.key, if_match=self.etag)

    async def wait_lost(self, timeout: float = math.inf) -> bool:
        """Returns True as soon as the lock is no longer held, or False after so many seconds."""
        deadline = time.monotonic() + timeout
        while (seconds := min(self._time_left(), deadline - time.monotonic())) > 0:
            if await self._ended.take(seconds):
                self._ended.release()  # for the next waiter
        return not self.held

    async def __aenter__(self) -> AsyncLock:
        if self._pid:
            raise RuntimeError("a lock is for one use: ask the keyspace for another")
        self._pid = os.getpid()
        try:
            await self._acquire()
        except BaseException as error:
            if self.etag:  # it was cancelled while its request was under way
                await self.__aexit__(type(error))
            raise
        self._sender.runtime.start(self._renew())
        return self

    async def __aexit__(self, raised: type[BaseException] | None, *_: object) -> None:
        if self._pid != os.getpid():
            return
        loss = "" if self.held else self._end
        self._stop("it is released")
        try:
            await self._sender.runtime.shield(self._send(Delete(self.key, if_match=self.etag)))
        except KvorumError as error:
            if _is_loss(error):
                loss = loss or _KEY_GONE
            else:  # the work of the block is done, and must not look failed
                log.warning("the lock %r may stay taken until its TTL: %s", self.key, error)
        if loss and not raised:
            raise LockLostError(f"the lock {self.key!r} was lost: {loss}")

    async def _acquire(self) -> None:
        deadline, backoff, in_doubt = time.monotonic() + self._wait, pauses(), False
        holder = f"process {self._pid} on {socket.gethostname()} ({secrets.token_urlsafe(16)})".encode()
        held = LockedError(f"the lock {self.key!r} is held")
        while True:
            obstacle: KvorumError = held
            try:
                return await self._sender.runtime.shield(self._take(holder))
            except ConditionFailedError:
                pass
            except KvorumError as error:
                obstacle, in_doubt = error, in_doubt or isinstance(error, OutcomeUnknownError)
                if not error._transient:
                    raise unknown_if(in_doubt, error) from None
                log.warning("the lock %r has no node: %s", self.key, error)
            while True:  # a read costs less than a write that fails
                if (left := deadline - time.monotonic()) <= 0:
                    raise unknown_if(in_doubt, obstacle)
                await self._sender.runtime.sleep(min(next(backoff), left))
                try:
                    found = await self._send(Get(self.key))
                    if found.value == holder:  # a request whose answer was lost has taken it
                        await self._send(Delete(self.key, if_match=found.etag))
                    else:
                        obstacle, in_doubt = held, False
                except KvorumError:
                    break

    async def _take(self, holder: bytes) -> None:
        sent_at = time.monotonic()
        taken = await self._send(Put(self.key, holder, ttl=self._ttl, if_absent=True))
        if not taken.etag:
            raise OutcomeUnknownError(NO_ETAG)
        self._renewed_at, self.etag = sent_at, taken.etag

    async def _renew(self) -> None:
        while not await self.wait_lost(max(self._renewed_at + self._ttl / 5 - time.monotonic(), self._ttl / 50)):
            sent_at = time.monotonic()
            try:
                await self._send(Touch(self.key, self._ttl, if_match=self.etag))
                if self.held:
                    self._renewed_at = sent_at
            except KvorumError as error:
                if _is_loss(error):
                    self._stop(_KEY_GONE)
                elif self._sender.pool.closed:
                    self._stop("the client is closed")
                elif not self._end:
                    log.warning("the lock %r was not renewed: %s", self.key, error)

    def _time_left(self) -> float:
        left = self._renewed_at + self._ttl * 3 / 5 - time.monotonic()
        if left <= 0 and self.etag:
            self._stop("it was not renewed in time")
        return 0 if self._end or self._pid != os.getpid() else left

    def _stop(self, reason: str) -> None:
        if not self._end:
            self._end = reason
            self._ended.release()

    async def _send(self, operation: Operation) -> Entry:
        call = to_call(operation, self._keyspace)
        call.is_idempotent = isinstance(operation, Touch)  # so renewals work while a shard has no room for writers
        call.lock_timeout = min(self._sender.config.timeout, self._ttl * 2 / 5)
        return await self._sender.send(call, partial(entry_of_answer, operation))


def _is_loss(error: KvorumError) -> bool:
    return error.type in ("precondition-failed", "key-not-found")
