"""Sends one operation as a request of its own."""

from functools import partial

from ._call import Call
from ._failure import Failure
from ._operations import Entry, Operation, entry_of_answer
from ._sender import Sender


async def send_single(sender: Sender, operation: Operation, call: Call) -> Entry | None:
    """Returns None for a missing key, and raises any other `Failure`."""
    try:
        return await sender.send(call, partial(entry_of_answer, operation))
    except Failure as failure:
        if failure.type != "key-not-found":
            raise
        return None
