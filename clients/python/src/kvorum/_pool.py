"""Opens connections, and keeps the idle ones."""

import math
import time
from collections.abc import Sequence
from dataclasses import replace

from ._channel import Channel, Patience, TlsChannel
from ._cluster import Cluster
from ._connection import Connection
from ._endpoint import Endpoint
from ._failure import Failure
from ._interrupts import raise_interrupt
from ._runtime import AddressInfo, Runtime

_MAX_IDLE = 30  # a NAT may forget a connection without a word
_MAX_AGE = 300  # so that new nodes behind a Service get load


class Pool:
    """A connection belongs to the thread that has removed it from a dict, which is one atomic step."""

    def __init__(self, cluster: Cluster, runtime: Runtime) -> None:
        self.is_closed = False
        self._cluster = cluster
        self._runtime = runtime
        self._idle: dict[Endpoint, dict[Connection, bool]] = {endpoint: {} for endpoint in cluster.endpoints}

    async def borrow(self, endpoint: Endpoint, patience: Patience) -> Connection:
        """Prefers the connection that was used last, so that spare ones grow old and are closed."""
        self.close_idle(endpoint, time.monotonic() - _MAX_IDLE)
        idle = self._idle[endpoint]
        for connection in reversed(idle.copy()):
            if idle.pop(connection, False):
                if connection.channel.is_quiet():
                    return connection
                connection.close()
        try:
            return await self._connect(endpoint, patience)
        except Failure as failure:
            failure.is_unsent = True
            raise

    def give_back(self, endpoint: Endpoint, connection: Connection) -> None:
        connection.used_at = time.monotonic()
        if not connection.is_reusable() or connection.used_at - connection.opened_at > _MAX_AGE:
            connection.close()
            return
        self._idle[endpoint][connection] = True
        if self.is_closed:
            self.close_idle(endpoint)

    def close_idle(self, endpoint: Endpoint, used_until: float = math.inf) -> None:
        idle = self._idle[endpoint]
        for connection in idle.copy():
            if connection.used_at > used_until:
                break
            if idle.pop(connection, False):
                connection.close()

    def close(self) -> None:
        self.is_closed = True
        for endpoint in self._idle:
            self.close_idle(endpoint)

    async def _connect(self, endpoint: Endpoint, patience: Patience) -> Connection:
        """Tries the addresses of the endpoint in turn. Each gets an equal share of the time that is left."""
        deadline = min(time.monotonic() + patience.max_silence, patience.deadline)
        addresses = endpoint.in_order(endpoint.fixed_addresses or await self._resolve(endpoint, deadline))
        while True:
            share = (deadline - time.monotonic()) / len(addresses)
            try:
                return await self._open(endpoint, addresses.pop(0), replace(patience, max_silence=share))
            except Failure:
                if not addresses:
                    raise

    async def _resolve(self, endpoint: Endpoint, deadline: float) -> Sequence[AddressInfo]:
        try:
            return await self._runtime.resolve(endpoint.host, endpoint.port, deadline - time.monotonic())
        except OSError as error:
            raise_interrupt(error)
            raise Failure(endpoint.url, str(error) or "the name was not resolved in time") from None

    async def _open(self, endpoint: Endpoint, address: AddressInfo, patience: Patience) -> Connection:
        channel = (TlsChannel if endpoint.has_tls else Channel)(endpoint.url, address, self._runtime, patience)
        try:
            await channel.open()
            if isinstance(channel, TlsChannel) and self._cluster.tls:
                await channel.shake_hands(self._cluster.tls.get(0), self._cluster.tls_name or endpoint.host)
            return Connection(channel)
        except BaseException:
            channel.close()
            endpoint.note_failed_address(address)
            raise
