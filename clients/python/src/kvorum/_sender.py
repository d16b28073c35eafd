"""Repeats a request by the rules that clients/cases.json has for all clients."""

import copy
import itertools
import math
import os
import secrets
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any, TypeVar

import httpx

from ._answer import Answer
from ._config import Config, Credential, parse_token
from ._errors import Failure, NotDoneError, unknown_if
from ._pool import Endpoint, Pool
from ._runtime import Runtime, pauses

T = TypeVar("T")

_MAX_WATCH_SILENCE = 15  # a node is silent for 8 s while a shard has no leader
_MIN_ATTEMPT = 0.05  # one with less time would only turn a refusal into an unknown outcome
_RELOAD_INTERVAL = 10

NETWORK_ERRORS = (httpx.TransportError, OSError)  # httpx lets some errors of TLS through


@dataclass
class Call:
    """One request with all its attempts."""

    method: str
    keyspace: str
    path: str = ""
    query: dict[str, str] = field(default_factory=dict)  # with escaped values
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""
    is_write: bool = False
    is_idempotent: bool = False  # a write that may be repeated without a writer
    is_watch: bool = False  # its success keeps the connection
    lock_timeout: float = 0  # for the requests of a lock, which must not wait for other calls

    deadline: float = 0
    max_silence: float = 0  # after it, a call that may be repeated goes to another node
    in_doubt: bool = False  # an attempt may have been applied, and only a node's result ends that doubt

    def time_left(self) -> float:
        return max(self.deadline - time.monotonic(), 0.001)

    def is_repeatable(self) -> bool:
        return not self.is_write or self.is_idempotent or "writer" in self.query


class Sender:
    def __init__(self, config: Config, runtime: Runtime) -> None:
        if not 0 < config.timeout <= 60 or config.max_calls < 1:
            raise ValueError("timeout must be above 0 and at most 60, and max_calls at least 1")
        self.config, self.runtime, self.pool = copy.copy(config), runtime, Pool(config, runtime)
        self._token = Credential(config.token_file, config.token, parse_token)
        self._writers_refused_at: dict[str, float] = {}
        self._reset()
        _senders.add(self)

    def _reset(self) -> None:
        """Also after a fork: with the parent's writers, a node would take the child's writes for repeats."""
        self._writers: deque[Iterator[str]] = deque()
        self._calls = self.runtime.Semaphore(self.config.max_calls)
        self.turns = [self.runtime.Semaphore(1) for _ in range(256)]  # of transactions
        for endpoint in self.pool.endpoints:
            endpoint.idle.clear()

    async def send(self, call: Call, read: Callable[[Answer], T]) -> T:
        """`read` takes each answer that isn't a node's error, and may raise a `Failure`."""
        try:
            return await self.send_lines(call, read)
        except NotDoneError as error:
            raise unknown_if(call.in_doubt, error) from None

    async def send_lines(self, call: Call, read: Callable[[Answer], T]) -> T:
        """As `send`, but leaves it to the caller to apply `call.in_doubt` to the error."""
        call.deadline = time.monotonic() + (call.lock_timeout or self.config.timeout)
        call.max_silence = min(max(call.time_left() / 3, 0.5), 4)
        if call.lock_timeout or call.is_watch:
            return await self._with_writer(call, read)
        if not await self._calls.take(self.config.timeout * 3 / 4):  # a later start would likely end in doubt
            raise NotDoneError(f"the call has waited too long behind {self.config.max_calls} others")
        try:
            return await self._with_writer(call, read)
        finally:
            self._calls.release()

    async def _with_writer(self, call: Call, read: Callable[[Answer], T]) -> T:
        if call.is_repeatable() or time.monotonic() - self._writers_refused_at.get(call.keyspace, -math.inf) < 60:
            return await self._repeat(call, read)
        try:
            writer = self._writers.pop()  # the one used last, as a shard keeps a record for each
        except IndexError:
            writer = map((secrets.token_urlsafe(16) + ".{}").format, itertools.count(1))
        call.query["writer"] = next(writer)
        try:
            result = await self._repeat(call, read)
        finally:
            self._writers.append(writer)
        if "writer" not in call.query:
            self._writers_refused_at[call.keyspace] = time.monotonic()
        return result

    async def _repeat(self, call: Call, read: Callable[[Answer], T]) -> T:
        backoff, endpoint = pauses(), self.pool.choose()
        not_before: dict[Endpoint, float] = {}
        while not self.pool.closed:
            token, began = self._token.get(_RELOAD_INTERVAL), time.monotonic()
            try:
                result = await self._attempt(call, endpoint, token, read)
                await self.pool.report(endpoint, began, None)
                return result
            except Failure as caught:
                failure = caught
            await self.pool.report(endpoint, began, failure)
            call.in_doubt = call.is_write and not failure.is_result() and (call.in_doubt or failure.may_have_applied())
            pause = 0.0
            if "writer" in call.query and not call.in_doubt and failure.may_be_due_to_writer():
                del call.query["writer"]
            elif failure.is_transient() and (call.is_repeatable() or not call.in_doubt):
                pause, not_before[endpoint] = next(backoff), time.monotonic() + failure.retry_after
            elif failure.status != 401 or self._token.get(0) == token:
                raise failure.error()
            if failure.type == "in-transaction" and not call.lock_timeout:
                call.max_silence = math.inf  # each attempt begins at the end of the key's queue
            endpoint = self.pool.choose()
            if not await self.sleep_before(call.deadline, max(pause, not_before.get(endpoint, 0) - time.monotonic())):
                raise failure.error()
        raise NotDoneError("the client is closed")

    async def sleep_before(self, deadline: float, pause: float) -> bool:
        """False if no time is left for an attempt."""
        if deadline - time.monotonic() - pause < _MIN_ATTEMPT:
            return False
        await self.runtime.sleep(pause)
        return time.monotonic() < deadline

    async def _attempt(self, call: Call, endpoint: Endpoint, token: str, read: Callable[[Answer], T]) -> T:
        request, connection = self._request(call, endpoint, token), self.pool.borrow(endpoint)
        timeouts = request.extensions["timeout"]
        try:
            response = await connection.transport.handle_async_request(request)
            answer = Answer(endpoint.url, response, connection.transport)
            if call.is_watch and answer.status == 200 and answer.media_type() == "text/event-stream":
                timeouts["read"] = _MAX_WATCH_SILENCE
                return read(answer)
            timeouts["read"] = min(timeouts["read"], call.time_left())
            await answer.read_body(call.deadline)
            answer.raise_problem()
            if call.is_watch:
                raise answer.foreign()
            result = read(answer)
        except BaseException as error:
            is_sound = isinstance(error, Failure) and not error.is_outage()
            await (self.pool.give_back(endpoint, connection) if is_sound else connection.transport.aclose())
            if isinstance(error, NETWORK_ERRORS):
                unsent = isinstance(error, httpx.ConnectError | httpx.ConnectTimeout)
                raise Failure(endpoint.url, str(error) or type(error).__name__, unsent=unsent) from error
            raise
        await self.pool.give_back(endpoint, connection)
        return result

    def _request(self, call: Call, endpoint: Endpoint, token: str) -> httpx.Request:
        left = call.time_left()
        connect = silence = min(call.max_silence, left)
        node_timeout = silence - min(1, silence / 4)  # the node gives up first, so that its answer arrives
        if not call.is_repeatable():
            silence, node_timeout = left, max(node_timeout, left / 2)
        if not call.is_watch:
            call.query["timeout"] = f"{math.ceil(node_timeout * 1000)}ms"
        headers = {"Accept-Encoding": "identity", **call.headers}
        if token:
            headers["Authorization"] = "Bearer " + token
        extensions: dict[str, Any] = {"timeout": {"connect": connect, "write": silence, "read": silence}}
        if self.config.tls_name:
            extensions["sni_hostname"] = self.config.tls_name
        query = "&".join(map("=".join, call.query.items()))
        url = f"{endpoint.url}/{'watch' if call.is_watch else 'kv'}/{call.keyspace}{call.path}?{query}"
        return httpx.Request(call.method, url, headers=headers, content=call.body, extensions=extensions)


_senders = weakref.WeakSet[Sender]()


def _after_fork() -> None:
    for sender in _senders:
        sender._reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
