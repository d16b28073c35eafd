"""The runtime of the blocking client when gevent has patched only some modules.

After a whole patch, the primitives of `Threads` yield to other greenlets. After a partial one, some of them would block
all greenlets of their thread. So a thread that has a hub, the scheduler of gevent, waits by gevent's own functions.
Other threads wait by the unpatched functions. A patched one would give each thread of the client a hub, whose
descriptors stay open when the thread ends.
"""

import socket
import sys
from _thread import TIMEOUT_MAX
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from typing import Any

from ._runtime import AddressInfo, Runtime, Signal
from ._threads import Threads, ThreadSignal, poll_socket

_MODULES = ("socket", "select", "_thread", "time")


def blocking_runtime() -> Runtime:
    """Is asked for each call, as gevent may patch the process after a client was made."""
    is_patched = getattr(sys.modules.get("gevent.monkey"), "is_module_patched", None)
    return _Greenlets() if is_patched and 0 < sum(map(is_patched, _MODULES)) < len(_MODULES) else Threads()


@dataclass(frozen=True)
class _Greenlets(Threads):
    def signal(self) -> Signal:
        return _GreenletSignal()

    async def let_others_run(self) -> None:
        (import_module("gevent") if _own_loop() else _Unpatched("time")).sleep(0)

    def new_socket(self, address: AddressInfo) -> socket.socket:
        """A socket of gevent would belong to the hub of one thread, but any thread may borrow a connection."""
        unpatched: socket.socket = _Unpatched("socket").socket(*address[:3])
        return unpatched

    async def wait_for_socket(self, sock: socket.socket, seconds: float, *, to_write: bool) -> bool:
        if not _own_loop():
            return poll_socket(_Unpatched("select"), sock, seconds, to_write=to_write)
        sockets = import_module("gevent.socket")
        try:
            (sockets.wait_write if to_write else sockets.wait_read)(sock.fileno(), seconds, _NotReady())
        except _NotReady:
            return False
        return True

    async def resolve(self, host: str, port: int, seconds: float) -> Sequence[AddressInfo]:
        sockets = import_module("gevent.socket") if _own_loop() else _Unpatched("socket")
        return list(sockets.getaddrinfo(host, port, type=socket.SOCK_STREAM))


class _NotReady(Exception):
    """Ends a wait for a socket. A `TimeoutError` could also come from a signal handler."""


class _GreenletSignal(ThreadSignal):
    """Any thread may set it, but only the waiter's own hub may wake a greenlet."""

    _wake: Callable[[], object] | None = None

    def set(self) -> None:
        super().set()
        if wake := self._wake:
            wake()

    async def wait(self, seconds: float) -> bool:
        if not (loop := _own_loop()):
            return await super().wait(seconds)
        woken = import_module("gevent.event").Event()
        try:
            self._wake = partial(loop.run_callback_threadsafe, woken.set)
            if not self._is_set and seconds > 0:
                woken.wait(min(seconds, TIMEOUT_MAX))
        finally:
            self._wake = None
        return self._is_set


@dataclass(frozen=True)
class _Unpatched:
    """A module as it was before the patch."""

    module: str

    def __getattr__(self, name: str) -> Any:
        return sys.modules["gevent.monkey"].get_original(self.module, name)


def _own_loop() -> Any:
    """Returns the loop of this thread's hub, or None. The public `gevent.get_hub` would make a hub."""
    return getattr(import_module("gevent._hub_local").get_hub_if_exists(), "loop", None)
