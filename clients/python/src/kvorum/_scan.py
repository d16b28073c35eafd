"""Reads, counts and deletes ranges, with one request after another until a node names no cursor."""

import sys
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import quote

from ._answer import Answer, Row, parse_row
from ._call import Call
from ._failure import Failure, refusal
from ._operations import Data, KeyInfo, entry_of_row, member_of_row, to_base64, to_text
from ._options import Options
from ._state import ClientState

_PAGE_ROWS = 1000
_SNAPSHOT_ROWS = 10_000


@dataclass(frozen=True)
class Folder:
    name: str
    """It begins with the prefix, and ends with the delimiter."""


@dataclass(frozen=True)
class Count:
    keys: int
    value_bytes: int
    folder: str = ""
    """Empty for the count of a whole range."""


@dataclass(frozen=True)
class Range:
    state: ClientState
    keyspace: str
    options: Options
    prefix: Data
    start: Data
    end: Data
    snapshot: bool = False

    def scan[T](
        self, query: dict[str, str], convert: Callable[[Row], T], *, reverse: bool, limit: int | None
    ) -> AsyncIterator[list[T]]:
        return _Pages(self, query | {"reverse": str(reverse).lower()}, convert, limit)

    async def count(self) -> Count:
        parts = [part async for page in _Pages(self, {"count": "true"}, _count_of_row) for part in page]
        return Count(sum([part.keys for part in parts]), sum([part.value_bytes for part in parts]))

    async def count_folders(self, delimiter: Data) -> AsyncGenerator[Count]:
        """The last folder of a page may go on in the next one."""
        last = None
        async for page in _Pages(self, {"count": "true", "delimiter64": to_base64(delimiter)}, _count_of_row):
            for part in [each for each in page if each.folder]:
                if last and last.folder == part.folder:
                    last = Count(last.keys + part.keys, last.value_bytes + part.value_bytes, part.folder)
                    continue
                if last:
                    yield last
                last = part
        if last:
            yield last

    async def delete(self, *, all_keys: bool) -> int:
        """A lost request is not repeated, because the repeat would delete keys that were written meanwhile."""
        if all_keys and self._bounds():
            raise ValueError("all_keys excludes prefix, start and end")
        if not (all_keys or self.prefix or (self.start and self.end)):
            raise ValueError("a deletion needs a prefix, or both start and end, or all_keys=True")
        query = {"all": "true"} if all_keys else self._bounds()
        deleted = 0
        while True:
            call = self._call("DELETE", query)
            call.is_write, call.takes_writer = True, False
            try:
                count, cursor = await self.state.local().sender.send(call, _read_deletion)
            except Failure as failure:
                if not deleted:
                    raise failure.error() from None
                # "Not done" would promise that nothing was changed.
                detail = f"{failure.detail} ({deleted} keys were deleted before)"
                raise replace(failure, detail=detail, in_doubt=True).error() from None
            deleted += count
            if not cursor:
                return deleted
            query = query | cursor

    def _bounds(self) -> dict[str, str]:
        bounds = {"prefix64": self.prefix, "start64": self.start, "end64": self.end}
        return {name: text for name, bound in bounds.items() if (text := to_base64(bound))}

    def _call(self, method: str, query: dict[str, str]) -> Call:
        return Call(method, self.keyspace, query=query, outwaits_rate_limits=True, explain=self.options.explain)


class _Pages[T]:
    """It is no generator, because a caller may leave it unfinished: see `_interrupts`."""

    def __init__(
        self, keys: Range, parameters: dict[str, str], convert: Callable[[Row], T], limit: int | None = None
    ) -> None:
        is_count = "count" in parameters
        self._range = keys
        self._query = keys._bounds() | parameters | ({"snapshot": "true"} if keys.snapshot else keys.options.of_reads())
        self._read = partial(_read_page, convert=convert, at_least=int(is_count))
        self._page_rows = 0 if is_count else _SNAPSHOT_ROWS if keys.snapshot else _PAGE_ROWS
        self._rows_left = sys.maxsize if limit is None else limit

    def __aiter__(self) -> _Pages[T]:
        return self

    async def __anext__(self) -> list[T]:
        if not self._rows_left:
            raise StopAsyncIteration
        limit = {"limit": str(min(self._rows_left, self._page_rows))} if self._page_rows else {}
        call = self._range._call("GET", self._query | limit)
        try:
            page, cursor = await self._range.state.local().sender.send(call, self._read)
        except Failure as failure:
            raise failure.error() from None
        self._rows_left = self._rows_left - len(page) if cursor else 0
        if self._range.snapshot and self._rows_left:
            raise refusal("the snapshot is incomplete: its range is too large, or the timeout too short").error()
        self._query |= cursor
        return page


def item_of_row(row: Row) -> KeyInfo | Folder:
    if folder := member_of_row(row, "folder"):
        return Folder(to_text(folder))
    entry = entry_of_row(row)
    return KeyInfo(entry.key, int(row["bytes"]), entry.etag, entry.ttl)


def _count_of_row(row: Row) -> Count:
    return Count(int(row["count"]), int(row["bytes"]), to_text(member_of_row(row, "folder")))


def _read_page[T](answer: Answer, convert: Callable[[Row], T], at_least: int) -> tuple[list[T], dict[str, str]]:
    rows = answer.rows(at_least)
    cursor = _cursor(rows.pop()) if rows and "cursor" in rows[-1] else {}
    return [convert(row) for row in rows], cursor


def _read_deletion(answer: Answer) -> tuple[int, dict[str, str]]:
    row = parse_row(answer.body) if answer.status == 200 else {}
    return int(row["deleted"]), _cursor(row)


def _cursor(row: Row) -> dict[str, str]:
    """Returns the parameter with which the next request goes on, if there is one."""
    return {"cursor": quote(row["cursor"], safe="")} if "cursor" in row else {}
