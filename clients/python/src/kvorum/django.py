"""A cache backend for Django, which also serves Django's cache sessions. Only its users import it, and need Django."""

import functools
import hashlib
import math
import pickle
from collections.abc import Iterable, Mapping
from importlib import import_module
from typing import Any
from urllib.parse import quote

from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.exceptions import ImproperlyConfigured

from . import Client, ConditionFailedError, Delete, Get, Keyspace, NotDoneError, Put, Transaction

__all__ = ["KvorumCache"]

_MAX_KEY_BYTES = 1 << 10
_KEPT_KEY_BYTES = _MAX_KEY_BYTES - 64  # the rest of a long key is its SHA-256 in hex
_MAX_VALUE_BYTES = 1 << 20
_MAX_TTL_SECONDS = 3650 * 86_400


class KvorumCache(BaseCache):
    """`LOCATION` names the keyspace. `OPTIONS` may have a `CLIENT` in place of the one that the environment describes.

    Django makes a backend for each thread or task, and closes it after each request. So the backends share their
    client, and never close it. The async methods are those of `BaseCache`, which call the ones here in a thread.
    """

    def __init__(self, location: str, params: dict[str, Any]) -> None:
        super().__init__(params)
        client = params.get("OPTIONS", {}).get("CLIENT") or _shared_client()
        self._keyspace: Keyspace = client.keyspace(location or "default")
        # A KEY_FUNCTION may return anything, so `clear` needs a prefix of its own. `quote` leaves no slash in the
        # KEY_PREFIX, so this prefix is never the beginning of another cache's.
        self._prefix = f"django/{quote(str(self.key_prefix), safe='')}/".encode()
        if len(self._prefix) > _KEPT_KEY_BYTES:
            raise ImproperlyConfigured("the KEY_PREFIX leaves no room in Kvorum's keys of 1 KiB")

    def get(self, key: Any, default: Any = None, version: int | None = None) -> Any:
        entry = self._keyspace.get(self._key(key, version))
        return _decode(entry.value) if entry else default

    def get_many(self, keys: Iterable[Any], version: int | None = None) -> dict[Any, Any]:
        wanted = {self._key(key, version): key for key in keys}
        entries = self._keyspace.batch(map(Get, wanted))
        return {key: _decode(entry.value) for key, entry in zip(wanted.values(), entries, strict=True) if entry}

    def has_key(self, key: Any, version: int | None = None) -> bool:
        return self._keyspace.get(self._key(key, version)) is not None

    def set(self, key: Any, value: Any, timeout: float | None = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        """A value above the limit deletes the key, so that its older value isn't served."""
        data, ttl = _encode(value), self._ttl(timeout)
        if ttl and _fits(key, data):
            self._keyspace.put(self._key(key, version), data, ttl=ttl)
        else:
            self.delete(key, version)

    def set_many(
        self, data: Mapping[Any, Any], timeout: float | None = DEFAULT_TIMEOUT, version: int | None = None
    ) -> list[Any]:
        """Returns the keys whose values are above the limit, and deletes them as `set` does."""
        ttl = self._ttl(timeout)
        writes: dict[bytes, Put | Delete] = {}
        too_large = []
        for key, value in data.items():
            stored_key, encoded = self._key(key, version), _encode(value)
            fits = _fits(key, encoded)
            writes[stored_key] = Put(stored_key, encoded, ttl=ttl) if ttl and fits else Delete(stored_key)
            if not fits:
                too_large.append(key)
        self._keyspace.batch(writes.values())
        return too_large

    def add(self, key: Any, value: Any, timeout: float | None = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        """Returns False also for a value above the limit."""
        data, ttl = _encode(value), self._ttl(timeout)
        if not _fits(key, data):
            return False
        if not ttl:
            return not self.has_key(key, version)
        try:
            self._keyspace.put(self._key(key, version), data, ttl=ttl, if_absent=True)
        except ConditionFailedError:
            return False
        return True

    def touch(self, key: Any, timeout: float | None = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        ttl = self._ttl(timeout)
        return self._keyspace.touch(self._key(key, version), ttl) if ttl else self.delete(key, version)

    def incr(self, key: Any, delta: int = 1, version: int | None = None) -> Any:
        """Is atomic, and keeps the TTL. A node adds integers of 64 bits, and other numbers take a transaction."""
        stored_key = self._key(key, version)

        def add_here(tx: Transaction) -> Any:
            if (data := tx.get(stored_key)) is None:
                raise ValueError(f"the cache has no key {key!r}")
            total = _decode(data) + delta
            tx.put(stored_key, _encode(total))
            return total

        if _is_counter(delta):
            try:
                return self._keyspace.add(stored_key, delta, if_exists=True)
            except ConditionFailedError:
                raise ValueError(f"the cache has no key {key!r}") from None
            except NotDoneError as error:
                if error.type not in ("not-a-number", "out-of-range"):
                    raise
        return self._keyspace.transact(add_here)

    def delete(self, key: Any, version: int | None = None) -> bool:
        return self._keyspace.delete(self._key(key, version))

    def delete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        self._keyspace.batch(map(Delete, {self._key(key, version) for key in keys}))

    def clear(self) -> None:
        """Deletes all versions of the keys that have this cache's KEY_PREFIX."""
        self._keyspace.delete_range(self._prefix)

    def _key(self, key: Any, version: int | None) -> bytes:
        """Only shortened keys have the greatest length, so no other key can equal one of them."""
        whole = self._prefix + self.make_and_validate_key(key, version).encode(errors="surrogatepass")
        if len(whole) < _MAX_KEY_BYTES:
            return whole
        return whole[:_KEPT_KEY_BYTES] + hashlib.sha256(whole).hexdigest().encode()

    def _ttl(self, timeout: float | None) -> float:
        """Returns the nearest TTL that Kvorum has, or 0 for a value that expires at once."""
        if timeout is DEFAULT_TIMEOUT:
            timeout = self.default_timeout
        if timeout is None:
            return math.inf
        return min(max(timeout, 1), _MAX_TTL_SECONDS) if timeout > 0 else 0


@functools.cache
def _shared_client() -> Client:
    return Client()


def _fits(key: Any, data: bytes) -> bool:
    """Raises ValueError for a session above the limit, unless a database has the session too.

    A miss would sign the session's user out. After a False from `add`, Django would try 10,000 other session keys.
    """
    if len(data) <= _MAX_VALUE_BYTES:
        return True
    store = import_module(settings.SESSION_ENGINE).SessionStore
    if issubclass(store, SessionStore) and str(key).startswith(store.cache_key_prefix):
        raise ValueError(f"the session has {len(data)} bytes, and Kvorum's limit is {_MAX_VALUE_BYTES}")
    return False


def _is_counter(value: Any) -> bool:
    return type(value) is int and -(2**63) <= value < 2**63


def _encode(value: Any) -> bytes:
    """Counters are decimal text, so that a node can add to them."""
    return b"%d" % value if _is_counter(value) else pickle.dumps(value, protocol=5)


def _decode(data: bytes) -> Any:
    return pickle.loads(data) if data.startswith(pickle.PROTO) else int(data)
