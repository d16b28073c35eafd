"""An answer may come from a proxy or a login page, so its status alone proves nothing."""

import json
import re
from collections.abc import Callable
from typing import Any

import h11

from ._connection import Connection
from ._failure import Failure
from ._interrupts import raise_interrupt

Row = dict[str, Any]

MALFORMED = (ValueError, TypeError, LookupError, AttributeError, RecursionError)
"""What reading a member of an unexpected type or form raises."""

_PROBLEM = "urn:kvorum:problem:"
_ETAG = re.compile(r'(?:W/)?"([0-9]{1,20})(?:-+(?:gzip|br|zstd|deflate))?"')  # as proxies that compress change it


class Answer:
    def __init__(self, endpoint: str, head: h11.Response, connection: Connection) -> None:
        self.endpoint = endpoint
        self.connection = connection
        self.status = head.status_code
        self.headers = {name.lower().decode(): value.decode("latin-1") for name, value in head.headers.raw_items()}
        self.body = b""

    def read_with[T](self, read: Callable[[Answer], T]) -> T:
        """Raises only `Failure`, whatever the answer has."""
        try:
            return read(self)
        except MALFORMED as error:
            raise_interrupt(error)
            raise self.foreign() from None

    def raise_problem(self) -> None:
        """Raises a node's error, if this is one."""
        document = parse_row(self.body) if self.status >= 400 else {}
        if str(document.get("type")).startswith(_PROBLEM) and document.get("title"):
            raise self.failure(document | {"status": self.status})

    def foreign(self) -> Failure:
        if 300 <= self.status < 400 and "location" in self.headers:
            content = f"It redirects to {self.headers['location']!r}, and the client follows no redirect"
        else:
            content = f"It begins {self.body[:200]!r}"
        advice = "this is not the answer of a Kvorum node: check the address and any proxy"
        return self.failure({"status": self.status, "detail": f"{advice}. {content}"})

    def failure(self, problem: Row, key: str = "") -> Failure:
        seconds = self.headers.get("retry-after", "")
        return Failure(
            self.endpoint,
            problem.get("detail", ""),
            problem.get("status", 0),
            problem.get("type", "").removeprefix(_PROBLEM),
            key,
            retry_after=float(seconds[:9]) if seconds.isdecimal() else 0,
        )

    def media_type(self) -> str | None:
        """None if the body is compressed."""
        if self.headers.get("content-encoding", "").lower() not in ("", "identity"):
            return None
        return self.headers.get("content-type", "").partition(";")[0].strip().lower()

    def etag_of_success(self, kind: str) -> int:
        """For an operation on one key. It relies only on what proxies keep."""
        etag = parse_etag(self.headers.get("etag", ""))
        if kind == "get":  # web pages can have numbers as ETags, too
            media = self.media_type()
            fits = self.status == 200 and (
                media not in (None, "text/html") if etag else media == "application/octet-stream"
            )
        elif kind == "delete":
            fits = self.status == 204
        else:
            fits = self.status in (200, 201) and bool(re.fullmatch(rb"-?\d{1,19}" if kind == "add" else b"", self.body))
        if fits and (etag or ("etag" not in self.headers and self.headers.get("cache-control") == "no-cache")):
            return etag
        raise self.foreign()

    def rows(self, at_least: int = 0) -> list[Row]:
        if self.status not in (200, 412) or self.media_type() != "application/x-ndjson":
            raise self.foreign()
        rows = [parse_row(line) for line in self.body.splitlines()]
        if len(rows) < at_least or not all(rows):
            raise Failure(self.endpoint, "the answer is incomplete")
        return rows


def parse_row(text: bytes) -> Row:
    """Empty if the text is no JSON object."""
    try:
        row = json.loads(text)
    except MALFORMED as error:
        raise_interrupt(error)
        return {}
    return row if isinstance(row, dict) else {}


def parse_etag(text: str) -> int:
    found = _ETAG.fullmatch(text)
    return int(found[1]) if found else 0
