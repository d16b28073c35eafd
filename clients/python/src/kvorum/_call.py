"""One request with all its attempts."""

import math
import re
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from ._endpoint import Endpoint
from ._failure import Failure
from ._line import LineWait

_IDEMPOTENCY_KEY = re.compile("[!-~]{1,64}")
_MAX_DOUBT = 300  # nodes forget a writer or an idempotency key after about twice as many seconds


@dataclass(eq=False)
class Call:
    method: str
    keyspace: str
    path: str = ""
    query: dict[str, str] = field(default_factory=dict)
    """Its values are escaped."""
    headers: dict[str, str] = field(default_factory=dict)
    caller_headers: dict[str, str] | None = None
    """The trace and the headers of the hook. By default they are those of the thread or task that sends the call."""
    body: bytes = b""
    max_answer_bytes: int = 512 << 20
    """By default it is more than a batch of gets returns."""
    is_write: bool = False
    is_idempotent: bool = False
    """Whether the write may be repeated without a writer."""
    takes_writer: bool = True
    """Nodes take none for the deletion of a range."""
    explain: Callable[[str], object] | None = None
    """Gets the Server-Timing of each answer."""
    is_watch: bool = False
    """A success keeps the connection for its stream."""
    is_for_lock: bool = False
    """The requests of a lock must not wait for other calls."""
    line: LineWait | None = None
    """Its time comes on top of the deadline."""
    outlives_client: bool = False
    """Whether it gets a first attempt even if the client is closed."""
    outwaits_rate_limits: bool = False
    """Whether the wait for a node's rate limit prolongs the deadline."""
    leader: Endpoint | None = None
    """The endpoint that is asked first, if it is sound."""
    deadline: float = 0
    """On the monotonic clock. By default the client's timeout applies."""
    not_before: dict[Endpoint, float] = field(default_factory=dict)
    """When an endpoint that has failed may be asked again."""

    max_silence: float = field(default=math.inf, init=False)
    """After so many seconds, a call that may be repeated goes to another node."""
    waits_for_locked_key: bool = field(default=False, init=False)
    """If so, `max_silence` doesn't apply, because a new attempt would lose the call's turn at the key."""
    has_ordinary_place: bool = field(default=False, init=False)
    """Whether it runs in one of the sender's places without counting among the calls that wait for locked keys."""
    sent_token: str = field(default="", init=False, repr=False)
    """The token of the latest attempt."""
    rate_limits_met: int = field(default=0, init=False)
    in_doubt: bool = field(default=False, init=False)
    _doubted_since: tuple[float, float] = field(default=(0, 0), init=False)  # on the monotonic and the wall clock

    def set_idempotency_key(self, key: str) -> None:
        """An empty key leaves the call as it is."""
        if not key:
            return
        if not _IDEMPOTENCY_KEY.fullmatch(key):
            raise ValueError("an idempotency key has up to 64 printable ASCII characters, and no blank")
        self.headers = self.headers | {"Idempotency-Key": key}
        self.is_idempotent = True

    def time_left(self) -> float:
        return self.deadline - time.monotonic()

    def is_repeatable(self) -> bool:
        return not self.is_write or self.is_idempotent or "writer" in self.query

    def time_left_to_repeat(self) -> float:
        """The wall clock counts too, because the monotonic one stands still while a machine is suspended."""
        if not self.in_doubt:
            return math.inf
        monotonic, wall = self._doubted_since
        return _MAX_DOUBT - max(time.monotonic() - monotonic, time.time() - wall)

    def prepare_attempt(self) -> None:
        if not self.in_doubt:
            self._doubted_since = time.monotonic(), time.time()

    def note_failure(self, failure: Failure) -> None:
        self.in_doubt = self.is_write and failure.leaves_doubt(self.in_doubt)
        self.rate_limits_met += failure.status == 429
        if failure.is_locked_key() and not self.is_for_lock:
            self.waits_for_locked_key = True
