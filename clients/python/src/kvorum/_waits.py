"""Lets a read wait for a change, and a put wait in line, with as many requests as that takes."""

import time
from collections.abc import Awaitable, Callable

from ._backoff import Backoff
from ._failure import Failure
from ._line import MAX_LINE_WAIT, LineWait
from ._sender import Sender


async def wait_for[T](
    sender: Sender, seconds: float, unmet: str, send: Callable[[LineWait], Awaitable[T]], *, is_put: bool
) -> T:
    """`unmet` is the type of the failure with which a node says that the request has waited in vain.

    A request may end early, as after the loss of its node. The next one then waits for the rest of the time.
    """
    since = time.monotonic()
    backoff = Backoff()
    while True:
        began = time.monotonic()
        line = LineWait(since if is_put else None, max(min(since + seconds - began, MAX_LINE_WAIT), 0))
        try:
            return await send(line)
        except Failure as failure:
            if failure.type != unmet or time.monotonic() >= since + seconds:
                raise
        if time.monotonic() < began + line.seconds:
            await sender.sleep(min(backoff.next_pause(), max(since + seconds - time.monotonic(), 0)))
