"""Sends the application's calls for one key: joined with others, alone, or as a wait."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from functools import partial

from ._answer import Answer
from ._config import Seconds, to_seconds
from ._failure import Failure
from ._line import MAX_LINE_WAIT, LineWait
from ._operations import (
    ANY,
    ConditionalGet,
    Entry,
    GetWithDeadline,
    Head,
    KeyInfo,
    Operation,
    entry_of_answer,
    find_defect,
    info_of_answer,
    to_call,
    to_text,
)
from ._options import NO_OPTIONS, Options
from ._state import ClientState
from ._tracing import trace_headers
from ._waits import wait_for


@dataclass(frozen=True)
class KeyCalls:
    """Its methods return None for a missing key, and raise the public exceptions."""

    state: ClientState
    keyspace: str
    options: Options

    def stale(self) -> KeyCalls:
        return replace(self, options=replace(self.options, consistency="stale"))

    async def send(self, operation: Operation, idempotency_key: str = "", wait: Seconds = 0) -> Entry | None:
        try:
            headers = self._check(operation)
            has_options = idempotency_key or wait or headers or self.options is not NO_OPTIONS
            needs_own_request = has_options or isinstance(operation, ConditionalGet | GetWithDeadline)
            if self.state.cluster.join_calls and not needs_own_request:
                return await self.state.local().joiner_of(self.keyspace).send(operation)
            send = partial(self._send_alone, operation, entry_of_answer, headers, idempotency_key)
            if wait and idempotency_key:  # a further request with that key would get the answer of the first
                return await send(LineWait(None, min(to_seconds(wait), MAX_LINE_WAIT)))
            return await self._wait(operation, wait, send)
        except Failure as failure:
            _raise_unless_missing(operation, failure)
        return None

    async def head(self, head: Head, wait: Seconds) -> KeyInfo | None:
        get = ConditionalGet(head.key, if_match=head.if_match, if_changed=head.if_changed)

        async def send(line: LineWait | None) -> KeyInfo:
            try:
                return await self._send_alone(head, info_of_answer, headers, "", line)
            except Failure as failure:
                if failure.type or not failure.status or failure.is_transient():
                    raise
            # The answer to a HEAD has no body. Only a GET tells a missing key from another 404, such as a proxy's.
            entry = await self._send_alone(get, entry_of_answer, headers, "", None)
            return KeyInfo(entry.key, len(entry.value), entry.etag, entry.ttl)

        try:
            headers = self._check(head)
            return await self._wait(head, wait, send)
        except Failure as failure:
            _raise_unless_missing(head, failure)
        return None

    def _check(self, operation: Operation) -> dict[str, str]:
        """Returns the headers of the application's hook."""
        if defect := find_defect(operation):
            raise defect
        return self.state.cluster.headers_of_hook()

    async def _wait[T](self, operation: Operation, wait: Seconds, send: Callable[[LineWait | None], Awaitable[T]]) -> T:
        if not wait:
            return await send(None)
        if operation.is_write:
            unmet = "precondition-failed"
        elif isinstance(operation, ConditionalGet) and operation.if_changed != ANY:
            unmet = "not-modified"
        else:
            unmet = "key-not-found"
        return await wait_for(self.state.local().sender, to_seconds(wait), unmet, send, is_put=operation.is_write)

    async def _send_alone[T](
        self,
        operation: Operation,
        read: Callable[[Operation, Answer], T],
        headers: dict[str, str],
        idempotency_key: str,
        line: LineWait | None,
    ) -> T:
        call = to_call(operation, self.keyspace)
        call.caller_headers = trace_headers() | headers
        call.query |= self.options.of_writes() if operation.is_write else self.options.of_reads()
        call.explain, call.line = self.options.explain, line
        call.set_idempotency_key(idempotency_key)
        return await self.state.local().sender.send(call, partial(read, operation))


def _raise_unless_missing(operation: Operation, failure: Failure) -> None:
    if failure.type != "key-not-found":
        raise replace(failure, key=to_text(operation.key)).error() from None
