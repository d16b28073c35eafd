"""The Python client of Kvorum, a replicated key-value store.

`Client` blocks, and `AsyncClient` is for asyncio. A call is repeated at other nodes until it has a result or its time
is over, and a write takes effect once. A call that fails raises `NotDoneError` or `OutcomeUnknownError`.
"""

from ._batch import BatchError
from ._blocking import Client, Keyspace, Lock, Transaction, Watch
from ._client import AsyncClient, AsyncKeyspace
from ._config import Config
from ._errors import (
    ConditionFailedError,
    HistoryGoneError,
    KvorumError,
    LockedError,
    LockLostError,
    NotDoneError,
    NotModifiedError,
    OutcomeUnknownError,
    OutOfRangeError,
)
from ._events import Event
from ._lock import AsyncLock
from ._operations import Add, Check, Delete, Entry, Get, KeyInfo, Operation, Put, Touch
from ._scan import Count, Folder
from ._transaction import AsyncTransaction
from ._watch import AsyncWatch

__all__ = [
    "Add",
    "AsyncClient",
    "AsyncKeyspace",
    "AsyncLock",
    "AsyncTransaction",
    "AsyncWatch",
    "BatchError",
    "Check",
    "Client",
    "ConditionFailedError",
    "Config",
    "Count",
    "Delete",
    "Entry",
    "Event",
    "Folder",
    "Get",
    "HistoryGoneError",
    "KeyInfo",
    "Keyspace",
    "KvorumError",
    "Lock",
    "LockLostError",
    "LockedError",
    "NotDoneError",
    "NotModifiedError",
    "Operation",
    "OutOfRangeError",
    "OutcomeUnknownError",
    "Put",
    "Touch",
    "Transaction",
    "Watch",
]
