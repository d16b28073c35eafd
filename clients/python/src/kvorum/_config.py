"""Where a cluster is, and how to sign in."""

from __future__ import annotations

import logging
import os
import re
import ssl
import time
import zlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Generic, TypeVar

T = TypeVar("T")

log = logging.getLogger("kvorum")

_LOCAL = ("127.0.0.1:8081", "127.0.0.1:8082", "127.0.0.1:8083")
_TOKEN = re.compile(r"(kvt_\w{78})([0-9a-f]{8})")  # it ends with the CRC-32 of what precedes it


@dataclass(kw_only=True)
class Config:
    """The settings of a client. The defaults reach `kv local`."""

    endpoints: Sequence[str] = _LOCAL
    """The URLs of nodes or load balancers."""
    token: str = field(default="", repr=False)
    token_file: str | os.PathLike[str] = ""
    """Takes precedence over `token`, and may be replaced at any time."""
    ca: str = field(default="", repr=False)
    """The cluster's CAs as PEM. Without it and `ca_file`, the system's CAs apply."""
    ca_file: str | os.PathLike[str] = ""
    """Takes precedence over `ca`, and may be replaced at any time."""
    tls_name: str = ""
    """The name that a node's certificate must have, in place of the endpoint's host."""
    timeout: float = 10
    """The seconds of a call with all its attempts, at most 60."""
    max_calls: int = 64
    """The number of calls under way; further ones wait. Watches and locks don't count."""

    @classmethod
    def from_env(cls) -> Config:
        """Reads the variables that `kv` reads. The Secret of a KVUser has all that a pod needs of them."""

        def get(name: str) -> str:
            return os.environ.get("KVORUM_" + name, "").strip()

        return cls(
            endpoints=get("ENDPOINTS").replace(",", " ").split() or _LOCAL,
            # Generated clients need some text in this variable even for a cluster without authentication.
            token=get("TOKEN") if "kvt_" in get("TOKEN") else "",
            token_file=get("TOKEN_FILE"),
            ca=get("CA_PEM"),
            ca_file=get("CA"),
            tls_name=get("TLS_NAME"),
        )


class Credential(Generic[T]):
    """Follows its file. While the file is unusable, the last content stays in use."""

    def __init__(self, file: str | os.PathLike[str], text: str, parse: Callable[[str], T]) -> None:
        if _TOKEN.search(str(file)):
            raise ValueError("a token was given in place of the name of a file")
        self._file, self._parse, self._warned = file, parse, False
        text = self._read() if file else text
        self._known = text, parse(text)

    def get(self, max_age: float) -> T:
        if self._file and time.monotonic() - self._read_at >= max_age:
            try:
                if (text := self._read()) != self._known[0]:
                    self._known = text, self._parse(text)
                self._warned = False
            except (OSError, ValueError) as error:
                if not self._warned:
                    log.warning("%s is unusable, and its last content stays in use: %s", self._file, error)
                self._warned = True
        return self._known[1]

    def _read(self) -> str:
        self._read_at = time.monotonic()
        text = Path(self._file).read_text("ascii", "ignore").replace("\0", "")  # also with a BOM, or in UTF-16
        if not text:
            raise ValueError(f"{self._file} is empty")
        return text


def parse_token(text: str) -> str:
    if not text:
        return ""
    found = _TOKEN.search(text)
    if not found or int(found[2], 16) != zlib.crc32(found[1].encode()):
        raise ValueError("the token is not whole: one begins with kvt_ and has 90 characters")
    return found[0]


def parse_cas(text: str) -> ssl.SSLContext:
    try:
        return ssl.create_default_context(cadata=text.encode("ascii", "ignore").decode() if text else None)
    except ssl.SSLError as error:
        raise ValueError("the CA has no certificate in PEM") from error
