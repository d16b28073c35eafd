"""A configuration that was checked, and what the client has learnt about the endpoints."""

import itertools
import math
import random
import re
import time
from collections.abc import Mapping

from ._config import Config, to_seconds
from ._credentials import Credential, parse_cas, parse_token
from ._endpoint import Endpoint
from ._version import VERSION

_HEADER_NAME = re.compile(r"[-!#$%&'*+.^_`|~0-9A-Za-z]+")
_HEADER_VALUE = re.compile(r"[ -~\t]*")
_RESERVED_HEADERS = {  # they would change what a request does, or how its answer is read
    "accept",
    "accept-encoding",
    "authorization",
    "connection",
    "content-encoding",
    "content-length",
    "content-type",
    "expect",
    "host",
    "idempotency-key",
    "if-match",
    "if-none-match",
    "last-event-id",
    "prefer",
    "trailer",
    "transfer-encoding",
    "upgrade",
    "x-idempotency-key",
}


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
        self.endpoints = [Endpoint(url) for url in config.endpoints]
        self.headers = _headers_with(config.headers)
        self.token = Credential(config.token_file, config.token, parse_token)
        has_tls = any([endpoint.has_tls for endpoint in self.endpoints])
        self.tls = Credential(config.ca_file, config.ca, parse_cas) if has_tls else None
        self.tls_name = config.tls_name
        self._turns = itertools.count(random.randrange(len(self.endpoints)))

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


def _headers_with(extra: Mapping[str, str]) -> dict[str, str]:
    """Its errors show no value, which may be a secret. A name that is malformed may have one too."""
    headers = {"user-agent": f"kvorum-python/{VERSION}", "accept-encoding": "identity"}
    for name, value in extra.items():
        if not _HEADER_NAME.fullmatch(name):
            raise ValueError("the name of a header may have only letters, digits and characters such as - and _")
        if name.lower() in _RESERVED_HEADERS:
            raise ValueError(f"an application can't set the header {name}")
        if not _HEADER_VALUE.fullmatch(value):
            raise ValueError(f"the value of the header {name} may have only printable ASCII characters")
        headers[name.lower()] = value.strip()
    return headers
