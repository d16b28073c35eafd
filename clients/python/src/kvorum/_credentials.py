"""The token and the CAs, which may come from files that are replaced."""

import os
import re
import ssl
import time
import zlib
from collections.abc import Callable
from pathlib import Path

import certifi

from ._config import log
from ._interrupts import raise_interrupt

_TOKEN = re.compile(r"(kvt_\w{78})([0-9a-f]{8})", re.ASCII)  # it ends with the CRC-32 of what precedes it


class Credential[T]:
    """Follows its file. While the file is unusable, the last content stays in use."""

    def __init__(self, file: str | os.PathLike[str], text: str, parse: Callable[[str], T]) -> None:
        if _TOKEN.search(str(file)):
            raise ValueError("a token was given in place of the name of a file")
        self._file = file
        self._parse = parse
        self._warned = False
        text = self._read() if file else text
        self._known = text, parse(text)

    def get(self, max_age: float) -> T:
        if self._file and time.monotonic() - self._read_at >= max_age:
            try:
                if (text := self._read()) != self._known[0]:
                    self._known = text, self._parse(text)
                self._warned = False
            except (OSError, ValueError) as error:
                raise_interrupt(error)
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
    """Trusts each CA of the text as the nodes do. Without a text, Python's defaults apply to the public CAs."""
    if not text:
        context = ssl.create_default_context()
        context.load_verify_locations(certifi.where())  # on macOS, Python doesn't see the system's CAs
        return context
    try:
        context = ssl.create_default_context(cadata=text.encode("ascii", "ignore").decode())
    except ssl.SSLError as error:
        raise ValueError("the CA has no certificate in PEM") from error
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # or Python refuses a CA without a key usage
    return context
