"""Decides how many calls may be joined."""

import time

from ._lines import MAX_LINES
from ._sender import Sender

PAUSE = 60


class Allowance:
    """A node admits a batch of any size while some of a rate limit is left, and then refuses until it is paid off.

    At 10 requests a second, 200 joined calls would make all calls of the next 19 seconds fail. The client doesn't know
    the limit, but nodes can't have served much more than that in a second. So a batch has at most a quarter of the
    calls that were served in a second. After a 429, calls go alone for a minute.
    """

    def __init__(self, sender: Sender) -> None:
        self._sender = sender
        self._second = 0
        self._served = 0
        self._served_before = 0  # in the second before

    def lines(self) -> int:
        self._advance()
        return min(2 + max(self._served, self._served_before) // 4, MAX_LINES)

    def is_paused(self) -> bool:
        return time.monotonic() - self._sender.rate_limited_until < PAUSE

    def note_served(self) -> None:
        self._advance()
        self._served += 1

    def _advance(self) -> None:
        if (second := int(time.monotonic())) != self._second:
            self._served_before = self._served if second == self._second + 1 else 0
            self._served = 0
            self._second = second
