"""Lets a request wait at a node: a put in the line of its key, or a read for a change."""

import math
import time
from dataclasses import dataclass, field

from ._channel import Channel

MAX_LINE_WAIT = 50  # for one request; proxies give up after a minute


@dataclass(eq=False)
class LineWait:
    """Only the first attempt waits. A repeat just learns whether that one has taken the key."""

    since: float | None
    """When the waiter began, which keeps its place from one request to the next. A read has no place."""
    seconds: float
    channel: Channel | None = field(default=None, init=False)
    """That of the attempt that waits."""
    _is_over: bool = field(default=False, init=False)

    def begin_attempt(self) -> float:
        """Returns how long the attempt waits."""
        was_over, self._is_over = self._is_over, True
        return 0 if was_over else self.seconds

    def query(self, seconds: float) -> dict[str, str]:
        times = {"wait": seconds} | ({} if self.since is None else {"waited": time.monotonic() - self.since})
        return {name: f"{max(math.ceil(value * 1000), 1)}ms" for name, value in times.items()}

    def leave(self) -> None:
        """Ends an attempt that waits, so that the node takes it out of the line. May be called from any thread."""
        self._is_over = True
        if channel := self.channel:
            channel.shut_down()
