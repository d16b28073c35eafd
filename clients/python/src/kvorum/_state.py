"""Keeps apart what a client has in each process and event loop.

A child that used the connections of its parent would read the answers to other requests. With the parent's writers, a
node would take the child's writes for repeats, and acknowledge them without applying them.
"""

import os
import weakref
from collections.abc import Callable
from dataclasses import fields, replace
from functools import partial

from ._cluster import Cluster
from ._config import LOCAL_ENDPOINTS, Config, log
from ._joiner import Joiner
from ._places import Places
from ._runtime import Process, Runtime, current_process
from ._sender import Sender
from ._writers import Writers

Owner = tuple[Process, Runtime]

_TURNS = 256


class LocalState:
    """All that must not outlive the process or the event loop that has made it."""

    def __init__(self, sender: Sender, on_dropped: Callable[[], None]) -> None:
        self.sender = sender
        self._loop_reference = sender.runtime.when_dropped(on_dropped)
        self._turns: dict[int, Places] = {}
        self._joiners: dict[str, Joiner] = {}

    def joiner_of(self, keyspace: str) -> Joiner:
        return self._joiners.get(keyspace) or self._joiners.setdefault(keyspace, Joiner(self.sender, keyspace))

    def turn_at(self, key: str) -> Places:
        """The transactions that conflict at a key run one at a time. Some keys share a turn."""
        return self._turns.setdefault(hash(key) % _TURNS, Places(1, self.sender.runtime))


class ClientState:
    def __init__(self, config: Config | None, find_runtime: Callable[[], Runtime]) -> None:
        if config and config.endpoints is LOCAL_ENDPOINTS and os.environ.get("KVORUM_ENDPOINTS", "").strip():
            log.warning("this Config has the endpoints of kv local: only Config.from_env() reads KVORUM_ENDPOINTS")
        config = _plain_copy(config) if config else Config.from_env()
        self.cluster = Cluster(config)
        self.is_closed = False
        self._config = replace(config, endpoints=list(config.endpoints), headers=dict(config.headers))
        self._find_runtime = find_runtime
        self._locals: dict[Owner, LocalState] = {}
        self._writers: dict[Process, Writers] = {}

    def __reduce__(self) -> tuple[object, ...]:
        """A copy is a new client with the same configuration."""
        return ClientState, (self._config, self._find_runtime)

    def local(self) -> LocalState:
        """Returns the state of the caller's process and event loop. Each call of the application asks anew."""
        process, runtime = owner = current_process(), self._find_runtime()
        local = self._locals.get(owner)
        if not local:
            self._close_orphans(process)
            sender = Sender(self.cluster, runtime, self._writers.setdefault(process, Writers()))
            local = self._locals.setdefault(owner, LocalState(sender, partial(_forget, weakref.ref(self), owner)))
            if self.is_closed:
                local.sender.close()
        return local

    async def close(self) -> None:
        self.is_closed = True
        own = self.local().sender
        for local in self._locals.copy().values():
            if local.sender.process == own.process:
                local.sender.close()
        await own.runtime.wait_for_background(self.cluster.timeout)

    def _close_orphans(self, own_process: Process) -> None:
        """Closes the sockets of event loops that have ended, and this process's copies of its parent's sockets."""
        for process, runtime in self._locals.copy():
            if process != own_process or not runtime.call_soon(lambda: None):
                self.forget((process, runtime))

    def forget(self, owner: Owner) -> None:
        """The garbage collector may call this in any thread, and in the middle of any other method."""
        if local := self._locals.get(owner):
            local.sender.pool.close()
            self._locals.pop(owner, None)


def _forget(reference: Callable[[], ClientState | None], owner: Owner) -> None:
    """The reference is weak, so that a client that is dropped closes its connections at once."""
    if state := reference():
        state.forget(owner)


def _plain_copy(config: Config) -> Config:
    """A subclass may have another constructor, and a stand-in may lack the newer settings."""
    return Config(**{each.name: getattr(config, each.name) for each in fields(Config) if hasattr(config, each.name)})
