"""A configuration that was checked, and what the client has learnt about the endpoints."""

import itertools
import math
import random
import time
from collections.abc import Mapping

from ._config import Config, to_seconds
from ._credentials import Credential, parse_cas, parse_token
from ._endpoint import Endpoint
from ._headers import checked_headers
from ._tracing import trace_headers
from ._version import VERSION

_OWN_HEADERS = {"user-agent": f"kvorum-python/{VERSION}", "accept-encoding": "identity"}


class Cluster:
    """It has no socket, lock or writer, so all threads, event loops and forked processes may share it."""

    def __init__(self, config: Config) -> None:
        self.timeout = to_seconds(config.timeout)
        self.max_calls = config.max_calls
        self.join_calls = config.join_calls
        if not 0 < self.timeout < math.inf or self.max_calls < 1:
            raise ValueError("timeout must be above 0 and finite, and max_calls at least 1")
        if isinstance(config.endpoints, str) or not config.endpoints:
            raise ValueError("endpoints must be a list of URLs")
        # Otherwise the token would travel in the clear, although the application has named a CA.
        scheme = "https" if config.ca or config.ca_file or config.tls_name else "http"
        self.endpoints = [Endpoint(url, scheme) for url in config.endpoints]
        self.headers = _OWN_HEADERS | checked_headers(config.headers)
        self._call_headers = config.call_headers
        self.token = Credential(config.token_file, config.token, parse_token)
        has_tls = any([endpoint.has_tls for endpoint in self.endpoints])
        self.tls = Credential(config.ca_file, config.ca, parse_cas) if has_tls else None
        self.tls_name = config.tls_name
        self.keeps_ttls = False  # until a node has said that all nodes take `keep_ttl`
        self._turns = itertools.count(random.randrange(len(self.endpoints)))

    def headers_of_hook(self) -> dict[str, str]:
        return checked_headers(self._call_headers() or {}) if self._call_headers else {}

    def headers_of_caller(self) -> dict[str, str]:
        """Must be called in the caller's own thread or task, as the hook and the trace depend on its context."""
        return trace_headers() | self.headers_of_hook()

    def choose(self, not_before: Mapping[Endpoint, float], deadline: float, preferred: Endpoint | None) -> Endpoint:
        """Takes the sound endpoints in turn. If there is none, it takes the one that is likely to answer first."""
        now = time.monotonic()
        sound = [each for each in self.endpoints if max(not_before.get(each, 0), each.avoided_until) <= now]
        if preferred and preferred in sound:
            chosen = preferred
        elif sound:
            chosen = sound[next(self._turns) % len(sound)]
        else:
            in_time = [each for each in self.endpoints if not_before.get(each, 0) < deadline]
            chosen = min(
                in_time or self.endpoints,
                key=lambda each: (max(not_before.get(each, 0), each.silent_until(), now), each.avoided_until),
            )
        chosen.note_chosen()
        return chosen
