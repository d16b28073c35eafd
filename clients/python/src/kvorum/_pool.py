"""Chooses endpoints, and keeps their idle connections."""

import itertools
import math
import random
import re
import ssl
import time
from collections import deque
from contextlib import suppress
from typing import NamedTuple

import httpx

from ._config import Config, Credential, parse_cas
from ._errors import Failure
from ._runtime import MAX_IDLE, Runtime

_AVOID_SILENT, _AVOID_REFUSING = 30, 1
_MAX_AGE = 300  # so that new nodes behind a Service get load


class Connection(NamedTuple):
    """Each has a transport of its own, as httpx can't close some connections of a pool that is in use."""

    transport: httpx.AsyncBaseTransport
    opened_at: float
    used_at: float = 0


class Endpoint:
    def __init__(self, url: str) -> None:
        found = re.fullmatch(r"(?i)(https?://)?((?:[\w.-]+|\[[\da-f:.]+\])(?::(\d+))?)/?", url)
        if not found or not 0 < int(found[3] or 1) < 65536:
            raise ValueError("an endpoint must be a URL like https://kv.example.org:8443")
        self.url = (found[1] or "http://").lower() + found[2]
        self.idle: deque[Connection] = deque()
        self.failed_at, self.avoid_for = 0.0, 0

    async def close_idle(self, used_until: float = math.inf) -> None:
        with suppress(IndexError):
            while self.idle[0].used_at <= used_until:
                await self.idle.popleft().transport.aclose()


class Pool:
    def __init__(self, config: Config, runtime: Runtime) -> None:
        if isinstance(config.endpoints, str) or not config.endpoints:
            raise ValueError("endpoints must be a list of URLs")
        self.endpoints = [Endpoint(url) for url in config.endpoints]
        self.closed = False
        self._runtime = runtime
        self._turns = itertools.count(random.randrange(len(self.endpoints)))
        if any(endpoint.url.startswith("https:") for endpoint in self.endpoints):
            self._tls = Credential(config.ca_file, config.ca, parse_cas)
        else:
            self._tls = Credential("", "", lambda _: ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))

    def choose(self) -> Endpoint:
        """Takes them in turn. If all have failed lately, it takes the one that failed first."""
        now = time.monotonic()
        ready = [each for each in self.endpoints if now - each.failed_at >= each.avoid_for]
        chosen = (
            ready[next(self._turns) % len(ready)] if ready else min(self.endpoints, key=lambda each: each.failed_at)
        )
        if chosen.avoid_for:
            chosen.failed_at = now  # one call finds out whether it is back
        return chosen

    async def report(self, endpoint: Endpoint, began: float, failure: Failure | None) -> None:
        if not failure or not failure.is_transient():
            endpoint.avoid_for = 0
            return
        endpoint.failed_at, endpoint.avoid_for = time.monotonic(), _AVOID_REFUSING if failure.status else _AVOID_SILENT
        if failure.is_outage():
            await endpoint.close_idle(began)  # behind a Service, those that have answered since lead to other nodes

    def borrow(self, endpoint: Endpoint) -> Connection:
        with suppress(IndexError):
            return endpoint.idle.pop()
        return Connection(self._runtime.transport(self._tls.get(0)), time.monotonic())

    async def give_back(self, endpoint: Endpoint, connection: Connection) -> None:
        now = time.monotonic()
        if self.closed or now - connection.opened_at > _MAX_AGE:
            await connection.transport.aclose()
        else:
            endpoint.idle.append(connection._replace(used_at=now))
            await endpoint.close_idle(now - MAX_IDLE)

    async def close(self) -> None:
        self.closed = True
        for endpoint in self.endpoints:
            await endpoint.close_idle()
