"""Checks the headers that the application adds to requests."""

import re
from collections.abc import Mapping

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


def checked_headers(extra: Mapping[str, str]) -> dict[str, str]:
    """Its errors show no value, which may be a secret. A name that is malformed may have one too."""
    headers = {}
    for name, value in extra.items():
        if not _HEADER_NAME.fullmatch(name):
            raise ValueError("the name of a header may have only letters, digits and characters such as - and _")
        if name.lower() in _RESERVED_HEADERS:
            raise ValueError(f"an application can't set the header {name}")
        if not _HEADER_VALUE.fullmatch(value):
            raise ValueError(f"the value of the header {name} may have only printable ASCII characters")
        headers[name.lower()] = value.strip()
    return headers
