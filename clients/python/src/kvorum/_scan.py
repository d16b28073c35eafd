"""Fetches the pages of a range."""

import sys
from urllib.parse import quote

from ._answer import Answer
from ._call import Call
from ._failure import Failure
from ._operations import Data, Entry, entry_of_row, to_base64
from ._state import ClientState

_PAGE_ROWS = 1000


class Scan:
    def __init__(
        self, keyspace: str, prefix: Data, start: Data, end: Data, *, reverse: bool, keys_only: bool, limit: int | None
    ) -> None:
        self._keyspace = keyspace
        self._values = str(not keys_only).lower()
        self._rows_left = sys.maxsize if limit is None else limit
        self._position = {
            "prefix64": to_base64(prefix),
            "start64": to_base64(start),
            "end64": to_base64(end),
            "reverse": str(reverse).lower(),
        }

    async def next_page(self, state: ClientState) -> list[Entry]:
        """Returns no entries only at the end of the range."""
        entries: list[Entry] = []
        while self._position and self._rows_left and not entries:
            query = self._position | {"values": self._values, "limit": str(min(self._rows_left, _PAGE_ROWS))}
            call = Call("GET", self._keyspace, query=query, outwaits_rate_limits=True)
            try:
                entries, self._position = await state.local().sender.send(call, _read_page)
            except Failure as failure:
                raise failure.error() from None
            self._rows_left -= len(entries)
        return entries


def _read_page(answer: Answer) -> tuple[list[Entry], dict[str, str]]:
    """Returns the entries, and the position of the next page if there is one."""
    rows = answer.rows()
    position = {"cursor": quote(rows.pop()["cursor"], safe="")} if rows and "cursor" in rows[-1] else {}
    return [entry_of_row(row) for row in rows], position
