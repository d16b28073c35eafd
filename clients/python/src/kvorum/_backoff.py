"""The pauses between attempts."""

import random


class Backoff:
    """Random pauses that grow from 20 ms to a second."""

    def __init__(self) -> None:
        self._limit = 0.01

    def next_pause(self) -> float:
        self._limit = min(2 * self._limit, 1)
        return random.uniform(self._limit / 2, self._limit)
