"""The writers that a client has in one process, by which a node recognises the repeat of a write."""

import itertools
import math
import secrets
import time
from collections.abc import Iterator

from ._interrupts import raise_interrupt

Writer = Iterator[str]
"""Gives its id with the next number."""

_RETRY_INTERVAL = 60


class Writers:
    """All threads and event loops of the client share them, because a shard has room for only so many writers.

    Clients don't share them: a process that is restored from a snapshot gets new writers by making a new client.

    A writer belongs to the call that has removed it from the list, which is one atomic step. An interrupt may lose a
    writer, but never gives one to two calls.
    """

    def __init__(self) -> None:
        self._idle: list[Writer] = []
        self._refused_at: dict[str, float] = {}

    def take(self) -> Writer:
        """Takes the writer that was used last, as a shard keeps a record for each."""
        try:
            return self._idle.pop()
        except IndexError as error:
            raise_interrupt(error)
        return map((secrets.token_urlsafe(16) + ".{}").format, itertools.count(1))

    def give_back(self, writer: Writer) -> None:
        self._idle.append(writer)

    def are_refused_in(self, keyspace: str) -> bool:
        return time.monotonic() - self._refused_at.get(keyspace, -math.inf) < _RETRY_INTERVAL

    def note_refusal(self, keyspace: str) -> None:
        self._refused_at[keyspace] = time.monotonic()
