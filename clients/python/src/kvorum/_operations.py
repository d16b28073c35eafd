"""Operations on one key, as requests and as lines of a batch."""

import base64
import json
import math
import operator
import re
from dataclasses import KW_ONLY, dataclass
from typing import ClassVar

from ._answer import Answer, Row, parse_etag
from ._call import Call
from ._config import Seconds, to_seconds
from ._failure import Failure, refusal

Data = str | bytes
"""A `str` stands for its UTF-8."""

ANY = -1  # not None, which could be meant as "no such key", and must not drop a condition
NO_ETAG = "the answer has no ETag: a proxy must keep that header"

_MAX_KEY_BYTES = 1 << 10
_MAX_VALUE_BYTES = 1 << 20
_TTL_MILLISECONDS = range(1000, 3650 * 86_400_000 + 1)
_NUMBERS = range(-(2**63), 2**63)

_SURVIVES_PROXIES = re.compile(rb"(/[\w~:-][\w.~:-]*)+")  # they merge slashes, resolve dots, and decode twice
_JSON = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"))
_PARAMETERS = {"by": "add", "ttlIfNone": "ttl-if-none"}
_HEADERS = {"ifMatch": "If-Match", "ifNoneMatch": "If-None-Match"}


@dataclass(frozen=True)
class Entry:
    key: str
    """Bytes that aren't UTF-8 are escaped as in file names, so you can pass the key back."""
    value: bytes
    etag: int
    """The version: each write but a touch raises it. 0 where a proxy has removed it."""
    ttl: float | None = None
    """The seconds that are left."""

    @property
    def text(self) -> str:
        return self.value.decode()


@dataclass(frozen=True)
class KeyInfo:
    """An `Entry` with the size of its value in place of the value."""

    key: str
    value_bytes: int
    etag: int
    ttl: float | None = None


@dataclass(frozen=True)
class EntryWithDeadline(Entry):
    """The result of a `GetWithDeadline`."""

    deadline: str = ""
    """Empty unless the node has told it."""
    cluster_keeps_ttls: bool = False


@dataclass(frozen=True)
class Operation:
    """A line of `batch` or `atomic`. The subclasses take the arguments of the keyspace's methods."""

    kind: ClassVar[str]
    method: ClassVar[str] = "GET"

    key: Data
    _: KW_ONLY
    if_match: int = ANY
    if_absent: bool = False
    if_exists: bool = False

    @property
    def is_write(self) -> bool:
        return self.method not in ("GET", "HEAD")


class Get(Operation):
    kind = "get"


class GetWithDeadline(Get):
    """Also asks for the key's deadline, and whether the cluster keeps TTLs. A line of a batch can't do that."""


@dataclass(frozen=True, kw_only=True)
class ConditionalGet(Get):
    """Has conditions, so it needs a request of its own."""

    if_changed: int = ANY


class Head(ConditionalGet):
    method = "HEAD"


class Check(Operation):
    """Makes an atomic batch fail unless its condition holds."""

    kind = "check"


@dataclass(frozen=True, kw_only=True)
class CheckWithDeadline(Check):
    """Also fails if the key's TTL was changed."""

    if_deadline: str


class Delete(Operation):
    kind, method = "delete", "DELETE"


@dataclass(frozen=True)
class Put(Operation):
    kind, method = "put", "PUT"
    value: Data
    _: KW_ONLY
    ttl: Seconds | None = None
    keep_ttl: bool = False


@dataclass(frozen=True, kw_only=True)
class PutWithDeadline(Put):
    """Keeps a TTL in a cluster that refuses `keep_ttl`. Only an atomic batch takes it."""

    milliseconds_left: int | None
    if_deadline: str


@dataclass(frozen=True)
class Touch(Operation):
    kind, method = "touch", "PATCH"
    ttl: Seconds


@dataclass(frozen=True)
class Add(Operation):
    """The value of its result is the sum."""

    kind, method = "add", "PATCH"
    by: int = 1
    _: KW_ONLY
    min: int | None = None
    max: int | None = None
    ttl: Seconds | None = None
    ttl_if_none: Seconds | None = None


def find_defect(operation: Operation) -> Failure | None:
    """Returns the refusal that any node would give. Arguments of a wrong type raise `TypeError`."""
    key_bytes = len(to_bytes(operation.key))
    options = _options(operation)
    ttl = options.get("ttl") or options.get("ttlIfNone", "none")
    if not key_bytes:
        return refusal("the key is empty", 400, "bad-key")
    if key_bytes > _MAX_KEY_BYTES:
        return refusal(f"the key has {key_bytes} bytes, and the limit is {_MAX_KEY_BYTES}", 414, "key-too-long")
    if isinstance(operation, Put) and (size := len(to_bytes(operation.value))) > _MAX_VALUE_BYTES:
        return refusal(f"the value has {size} bytes, and the limit is {_MAX_VALUE_BYTES}", 413, "body-too-large")
    if operation.is_write and "ifMatch" in options and "ifNoneMatch" in options:
        return refusal("if_absent excludes if_match and if_exists", 400, "bad-header")
    if isinstance(operation, Put) and operation.keep_ttl and operation.ttl is not None:
        return refusal("keep_ttl excludes ttl", 400, "bad-parameter")
    if ttl not in ("none", "keep") and int(ttl.removesuffix("ms")) not in _TTL_MILLISECONDS:
        return refusal("a TTL is from a second to 3650 days", 400, "bad-parameter")
    if isinstance(operation, Touch) and "ttl" not in options:
        return refusal("a touch needs a TTL", 400, "bad-parameter")
    return _find_defect_of_add(options) if isinstance(operation, Add) else None


def _find_defect_of_add(options: dict[str, str]) -> Failure | None:
    if "by" not in options:
        return refusal("an add needs an amount", 400, "bad-parameter")
    if "ttlIfNone" in options and ("ttl" in options or options["ttlIfNone"] == "none"):
        return refusal("ttl_if_none must be finite, and excludes ttl", 400, "bad-parameter")
    if any([int(options[name]) not in _NUMBERS for name in ("by", "min", "max") if name in options]):
        return refusal("the numbers of an add have 64 bits", 400, "bad-parameter")
    if "min" in options and "max" in options and int(options["min"]) > int(options["max"]):
        return refusal("the min of an add is above its max", 400, "bad-parameter")
    return None


def to_call(operation: Operation, keyspace: str) -> Call:
    call = Call(operation.method, keyspace, is_write=operation.is_write)
    if _SURVIVES_PROXIES.fullmatch(path := b"/" + to_bytes(operation.key)):
        call.path = path.decode()
    else:
        call.query["key64"] = to_base64(operation.key)
    for name, value in _options(operation).items():
        if name in _HEADERS:
            call.headers[_HEADERS[name]] = value
        else:
            call.query[_PARAMETERS.get(name, name)] = value
    if isinstance(operation, Put):
        call.body = to_bytes(operation.value)
    if isinstance(operation, GetWithDeadline):
        call.headers["Kvorum-Want-Deadline"] = "true"
    return call


def to_line(operation: Operation) -> bytes:
    value = _member("value", operation.value) if isinstance(operation, Put) else {}
    members = {"op": operation.kind} | _member("key", operation.key) | value | _options(operation)
    return _JSON.encode(members | _deadline_members(operation)).encode() + b"\n"


def _deadline_members(operation: Operation) -> dict[str, str | int]:
    members: dict[str, str | int] = {}
    if isinstance(operation, PutWithDeadline | CheckWithDeadline) and operation.if_deadline:
        members["ifDeadline"] = operation.if_deadline
    if isinstance(operation, PutWithDeadline):
        members |= {"ttlMs": operation.milliseconds_left} if operation.milliseconds_left else {"ttl": "none"}
    return members


def _member(name: str, data: Data) -> dict[str, str]:
    text = to_text(data)
    return {name: text} if text.isprintable() else {name + "64": to_base64(data)}


def _options(operation: Operation) -> dict[str, str]:
    options = {}
    if operation.if_match != ANY:
        options["ifMatch"] = f'"{operator.index(operation.if_match)}"'
    elif operation.if_exists:
        options["ifMatch"] = "*"
    if operation.if_absent:
        options["ifNoneMatch"] = "*"
    elif isinstance(operation, ConditionalGet) and operation.if_changed != ANY:
        options["ifNoneMatch"] = f'"{operator.index(operation.if_changed)}"'
    if isinstance(operation, Put | Touch | Add) and operation.ttl is not None:
        options["ttl"] = to_duration(operation.ttl)
    elif isinstance(operation, Put) and operation.keep_ttl:
        options["ttl"] = "keep"
    if isinstance(operation, Add):
        numbers = {"by": operation.by, "min": operation.min, "max": operation.max}
        options |= {name: str(operator.index(number)) for name, number in numbers.items() if number is not None}
        if operation.ttl_if_none is not None:
            options["ttlIfNone"] = to_duration(operation.ttl_if_none)
    return options


def entry_of_answer(operation: Operation, answer: Answer) -> Entry:
    if answer.status == 304 and isinstance(operation, ConditionalGet) and operation.if_changed != ANY:
        raise answer.failure({"status": 304, "type": "not-modified", "detail": "the key has not changed"})
    etag, ttl = answer.etag_of_success(operation.kind), answer.headers.get("kvorum-ttl-ms")
    key, seconds = to_text(operation.key), int(ttl) / 1000 if ttl else None
    if isinstance(operation, GetWithDeadline):
        deadline = answer.headers.get("kvorum-deadline", "")
        return EntryWithDeadline(key, answer.body, etag, seconds, deadline, "kvorum-keeps-ttl" in answer.headers)
    return Entry(key, answer.body, etag, seconds)


def info_of_answer(head: Operation, answer: Answer) -> KeyInfo:
    entry = entry_of_answer(head, answer)
    return KeyInfo(entry.key, int(answer.headers["content-length"]), entry.etag, entry.ttl)


def entry_of_row(row: Row) -> Entry:
    ttl = row["ttlMs"] / 1000 if "ttlMs" in row else None
    return Entry(to_text(member_of_row(row, "key")), member_of_row(row, "value"), parse_etag(row.get("etag", "")), ttl)


def member_of_row(row: Row, name: str) -> bytes:
    return to_bytes(row[name]) if name in row else base64.urlsafe_b64decode(row.get(name + "64", "") + "==")


def to_duration(time: Seconds) -> str:
    return "none" if time == math.inf else f"{round(to_seconds(time) * 1000)}ms"


def to_bytes(data: Data) -> bytes:
    if not isinstance(data, str | bytes | bytearray | memoryview):
        raise TypeError(f"keys and values are str or bytes, not {type(data).__name__}")
    return data.encode(errors="surrogateescape") if isinstance(data, str) else bytes(data)


def to_text(data: Data) -> str:
    return to_bytes(data).decode(errors="surrogateescape")


def to_base64(data: Data) -> str:
    return base64.urlsafe_b64encode(to_bytes(data)).decode().rstrip("=")
