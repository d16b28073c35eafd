"""What the client needs of threads or of an event loop.

The logic stands once, as coroutines. With threads they block and never suspend, so they run without an event loop.
"""

import os
import socket
from abc import ABC, abstractmethod
from collections.abc import Callable, Coroutine, Sequence
from typing import Any, Protocol

type Work[T] = Callable[[], Coroutine[Any, Any, T]]
AddressInfo = tuple[Any, ...]
"""An item of the result of `socket.getaddrinfo`."""
Process = tuple[int, int]


class Signal(Protocol):
    """An event for one waiter. It stays set."""

    def set(self) -> None: ...

    async def wait(self, seconds: float) -> bool:
        """Returns whether it is set."""


class Runtime(ABC):
    """Two runtimes are equal if they stand for the same event loop, or both for threads."""

    @abstractmethod
    def signal(self) -> Signal: ...

    @abstractmethod
    def start(self, work: Work[None]) -> None:
        """Runs the work in the background. Raises `RuntimeError` if no thread can start."""

    @abstractmethod
    async def shield[T](self, work: Work[T]) -> T:
        """Lets the work end before a cancellation or an interrupt goes on."""

    @abstractmethod
    async def let_others_run(self) -> None: ...

    def new_socket(self, address: AddressInfo) -> socket.socket:
        return socket.socket(*address[:3])

    @abstractmethod
    async def wait_for_socket(self, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
        """Returns whether the socket is ready."""

    @abstractmethod
    async def resolve(self, host: str, port: int, seconds: float) -> Sequence[AddressInfo]: ...

    @abstractmethod
    def call_soon(self, function: Callable[[], None]) -> bool:
        """May be called from any thread. Returns False if the event loop has ended."""

    def when_dropped(self, function: Callable[[], None]) -> object:
        """Calls the function when the event loop is collected as garbage.

        The caller must keep the returned object. Otherwise the function is never called.
        """
        return None

    @abstractmethod
    async def wait_for_background(self, seconds: float) -> None:
        """Waits for the work that would be reported as pending if the event loop were closed now."""


def current_process() -> Process:
    """Changes with each fork.

    A fork in C, as that of uWSGI, runs no hook of Python, so the id of the process is compared. The count of forks
    covers a descendant that has the id of its ancestor.
    """
    return os.getpid(), _forks


_forks = 0


def _count_fork() -> None:
    global _forks
    _forks += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_count_fork)
