"""What a failed attempt means."""

from dataclasses import dataclass

from ._errors import (
    ConditionFailedError,
    HistoryGoneError,
    KvorumError,
    NotDoneError,
    NotModifiedError,
    OutcomeUnknownError,
    OutOfRangeError,
)

_CLASSES: dict[str, type[NotDoneError]] = {
    "precondition-failed": ConditionFailedError,
    "not-modified": NotModifiedError,
    "out-of-range": OutOfRangeError,
    "history-gone": HistoryGoneError,
}


@dataclass(eq=False)
class Failure(Exception):
    """The end of an attempt or a call. The application gets its `error()`.

    The package catches this class and not the public ones, which a signal handler could raise too.
    """

    endpoint: str
    """Empty if the client itself has refused or given up."""
    detail: str
    status: int = 0
    type: str = ""
    key: str = ""
    retry_after: float = 0
    is_unsent: bool = False
    is_silence: bool = False
    """Whether the client has stopped waiting for the endpoint."""
    in_doubt: bool = False
    """Whether this or an earlier attempt of the write may have been applied."""

    def is_result(self) -> bool:
        """Whether a node has carried out the request."""
        return self.type in ("key-not-found", "precondition-failed", "not-a-number", "out-of-range")

    def may_have_applied(self) -> bool:
        if not self.type:  # a proxy may have rewritten a success, or lost its node
            return bool(self.endpoint) and not self.is_unsent and not 300 <= self.status < 500
        return self.type == "superseded" or (self.is_transient() and self.status not in (429, 503))

    def leaves_doubt(self, was_in_doubt: bool) -> bool:
        """Whether a write is in doubt after this attempt. Only a node's result ends an earlier doubt."""
        return not self.is_result() and (was_in_doubt or self.may_have_applied())

    def is_transient(self) -> bool:
        if self.status in (501, 507):
            return not self.type
        return bool(self.endpoint) and (self.status in (0, 429) or self.status >= 500)

    def is_rate_limit(self) -> bool:
        return self.type == "rate-limited"

    def is_locked_key(self) -> bool:
        return self.type == "in-transaction"

    def may_be_due_to_writer(self) -> bool:
        return self.type in ("needs-raft", "bad-parameter", "idempotency-table-full")

    def may_be_due_to_one_line(self) -> bool:
        return self.type == "bad-body" or self.status in (413, 414)

    def is_outage(self) -> bool:
        """Whether the node may be dead, frozen or cut off, and is not just loaded."""
        is_loaded = self.status == 429 or self.is_locked_key() or self.type in ("busy", "idempotency-table-full")
        return self.is_transient() and not is_loaded

    def __str__(self) -> str:
        if not self.endpoint:
            summary = self.type
        elif self.status:
            summary = f"{self.endpoint} answered {self.status} {self.type}"
        else:
            summary = f"no answer from {self.endpoint}"
        if self.key:
            summary = f"{summary.strip() or 'failed'} for {self.key[:1024]!r}"
        return f"{summary.strip()}: {self.detail}" if summary else self.detail

    def error(self) -> KvorumError:
        error: KvorumError
        if self.in_doubt:
            error = OutcomeUnknownError(f"the outcome of the write is unknown: {self}")
        else:
            error = _CLASSES.get(self.type, NotDoneError)(str(self))
        error.status, error.type, error.key = self.status, self.type, self.key
        return error


def refusal(detail: str, status: int = 0, type: str = "") -> Failure:
    """Returns a failure that comes from the client itself. No further attempt follows it."""
    return Failure("", detail, status, type)
