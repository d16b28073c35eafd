"""The URL of a node or load balancer, and its health."""

import ipaddress
import re
import socket
import time
from collections.abc import Sequence

from ._interrupts import raise_interrupt
from ._runtime import AddressInfo

MAX_SILENCE = 1
"""An endpoint is avoided when attempts have waited for it so many seconds since its last answer."""

_AVOID_SILENT = 30
_AVOID_REFUSING = 1
_MAX_FAILED_ADDRESSES = 64

_URL = re.compile(
    r"(?:(?P<scheme>https?)://)?(?P<host>[\w.-]+|\[[\da-f:.]+\])(?::(?P<port>[0-9]+))?"
    r"(?P<path>(?a:/[\w.~%!$&'()*+,;=:@-]+)*)/?",
    re.IGNORECASE,
)


class Endpoint:
    """Threads update the health without a lock. An update that is lost costs at most one more attempt."""

    def __init__(self, url: str, default_scheme: str = "http") -> None:
        found = _URL.fullmatch(url)
        if not found or not 0 < int(found["port"] or 1) < 65536:
            raise ValueError("an endpoint must be a URL like https://kv.example.org:8443")
        scheme = (found["scheme"] or default_scheme).lower()
        host = found["host"].lower().encode("idna").decode()
        self.has_tls = scheme == "https"
        self.host = host.strip("[]")
        self.port = int(found["port"] or (443 if self.has_tls else 80))
        self.authority = host if self.port == (443 if self.has_tls else 80) else f"{host}:{self.port}"
        self.path = found["path"]
        self.url = f"{scheme}://{self.authority}{self.path}"
        self.fixed_addresses = _addresses_of_literal(self.host, self.port)

        self.avoided_until = 0.0
        self._avoided_for = 0
        self._answered_at = 0.0
        self._waits: Sequence[tuple[float, float]] = ()  # since the last answer; they don't overlap
        self._failed_addresses: Sequence[AddressInfo] = ()  # the latest is last

    def silent_until(self) -> float:
        return self.avoided_until if self._avoided_for == _AVOID_SILENT else 0

    def note_chosen(self) -> None:
        """While one call finds out whether an avoided endpoint is back, the others go on avoiding it."""
        if self._avoided_for:
            self._avoid(self._avoided_for)

    def note_answer(self) -> None:
        self._answered_at = time.monotonic()
        self._waits = ()
        self._avoid(0)

    def note_refusal(self) -> None:
        self._avoid(_AVOID_REFUSING)

    def note_break(self) -> None:
        self._avoid(_AVOID_SILENT)

    def note_wait(self, began: float) -> bool:
        """Counts the time that an attempt has waited in vain. Returns whether the endpoint now counts as silent."""
        if self._silence() < MAX_SILENCE:
            began = max(began, self._answered_at)
            earlier = [(start, min(end, began)) for start, end in self._waits if start < began]
            self._waits = [*earlier, (began, time.monotonic())]
        is_silent = self._silence() >= MAX_SILENCE
        if is_silent:
            self._avoid(_AVOID_SILENT)
        return is_silent

    def note_failed_address(self, address: AddressInfo) -> None:
        others = [each for each in self._failed_addresses if each != address]
        self._failed_addresses = [*others[-_MAX_FAILED_ADDRESSES:], address]

    def in_order(self, addresses: Sequence[AddressInfo]) -> list[AddressInfo]:
        """Keeps the order of the resolver, but puts the addresses last that have failed last."""
        ranks = {address: rank for rank, address in enumerate(self._failed_addresses)}
        return sorted(addresses, key=lambda address: ranks.get(address, -1))

    def _silence(self) -> float:
        return sum(end - start for start, end in self._waits)

    def _avoid(self, seconds: int) -> None:
        self._avoided_for = seconds
        self.avoided_until = time.monotonic() + seconds if seconds else 0


def _addresses_of_literal(host: str, port: int) -> list[AddressInfo]:
    """Empty for a name. An IP address needs no resolver, for which an event loop would start a thread."""
    try:
        ipaddress.ip_address(host)
    except ValueError as error:
        raise_interrupt(error)
        return []
    return list(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST))
