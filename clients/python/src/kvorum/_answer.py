"""An answer may come from a proxy or a login page, so its status alone proves nothing."""

import json
import re
import time
from typing import Any, cast

import httpx

from ._errors import Failure

Row = dict[str, Any]

_PROBLEM = "urn:kvorum:problem:"
_MAX_BODY_BYTES = 512 << 20  # more than a batch of gets returns
_ETAG = re.compile(r'(?:W/)?"([0-9]{1,20})(?:-+(?:gzip|br|zstd|deflate))?"')  # as proxies that compress change it


class Answer:
    def __init__(self, endpoint: str, response: httpx.Response, transport: httpx.AsyncBaseTransport) -> None:
        self.endpoint, self.status, self.transport = endpoint, response.status_code, transport
        self.headers = dict(response.headers.items())
        self.stream = cast(httpx.AsyncByteStream, response.stream)
        self.body = b""

    async def read_body(self, deadline: float) -> None:
        body = bytearray()
        async for chunk in self.stream:
            if time.monotonic() > deadline or len(body) > _MAX_BODY_BYTES:
                raise Failure(self.endpoint, "the answer doesn't end")
            body += chunk
        await self.stream.aclose()
        self.body = bytes(body)

    def raise_problem(self) -> None:
        """Raises a node's error, if this is one."""
        document = parse_row(self.body) if self.status >= 400 else {}
        if str(document.get("type")).startswith(_PROBLEM) and document.get("title"):
            raise self.failure(document | {"status": self.status})

    def foreign(self) -> Failure:
        advice = "this is not the answer of a Kvorum node: check the address and any proxy"
        return self.failure({"status": self.status, "detail": f"{advice}. It begins {self.body[:200]!r}"})

    def failure(self, problem: Row, key: str = "") -> Failure:
        seconds = self.headers.get("retry-after", "")
        return Failure(
            self.endpoint,
            problem.get("detail", ""),
            problem.get("status", 0),
            problem.get("type", "").removeprefix(_PROBLEM),
            key,
            retry_after=min(float(seconds), 60) if seconds.isdecimal() else 0,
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
    except ValueError:
        return {}
    return row if isinstance(row, dict) else {}


def parse_etag(text: str) -> int:
    found = _ETAG.fullmatch(text)
    return int(found[1]) if found else 0
