"""Limits how much work runs at a time."""

from collections.abc import Awaitable, Callable

from ._runtime import Runtime, Signal


class Places:
    """A semaphore that serves its waiters in order, and loses no place to an interrupt.

    The first entries of a queue have the places. Each change of the queue is one atomic step, so it needs no lock.
    """

    def __init__(self, count: int, runtime: Runtime) -> None:
        self._count = count
        self._runtime = runtime
        self._queue: list[Signal] = []

    def is_half_free(self) -> bool:
        return len(self._queue) < self._count / 2

    async def run[T](
        self, seconds: float, work: Callable[[], Awaitable[T]], otherwise: Callable[[], Awaitable[T]]
    ) -> T:
        """Runs `work` in a place, or `otherwise` without one if none becomes free within so many seconds."""
        turn = self._runtime.signal()
        try:
            try:
                self._queue.append(turn)
                if turn in self._queue[: self._count] or await turn.wait(seconds):
                    return await work()
            finally:
                self._leave(turn)
        except BaseException:
            self._leave(turn)  # an interrupt may have hit the first try
            raise
        return await otherwise()

    def _leave(self, turn: Signal) -> None:
        if turn in self._queue:
            self._queue.remove(turn)
        for other in self._queue[: self._count]:
            other.set()
