"""The exceptions, and what a failed attempt means."""

from dataclasses import dataclass


class KvorumError(Exception):
    """The base of this package's exceptions. Its attributes describe the last attempt."""

    status: int = 0
    """0 without an answer."""
    type: str = ""
    """A node's type of problem, such as "quota-exceeded"; empty for a proxy's answer."""
    key: str = ""
    """That of the operation that has failed in a batch."""
    _transient: bool = False
    _retry_after: float = 0


class OutcomeUnknownError(KvorumError):
    """The write may have been applied, or may be later."""


class NotDoneError(KvorumError):
    """Nothing was changed, and nothing will be."""


class ConditionFailedError(NotDoneError):
    """The condition of a write did not hold."""


class OutOfRangeError(NotDoneError):
    """The sum of an add would be beyond its bounds."""


class HistoryGoneError(NotDoneError):
    """The history no longer has the changes after the cursor."""


class LockedError(NotDoneError):
    """Somebody else holds the lock."""


class LockLostError(KvorumError):
    """Somebody else may have taken the lock."""


_CLASSES: dict[str, type[NotDoneError]] = {
    "precondition-failed": ConditionFailedError,
    "out-of-range": OutOfRangeError,
    "history-gone": HistoryGoneError,
}


@dataclass(eq=False)
class Failure(Exception):
    """The end of one attempt. It never reaches the application."""

    endpoint: str
    detail: str
    status: int = 0
    type: str = ""
    key: str = ""
    retry_after: float = 0
    unsent: bool = False

    def is_result(self) -> bool:
        """Whether a node has carried out the request."""
        return self.type in ("key-not-found", "precondition-failed", "not-a-number", "out-of-range")

    def may_have_applied(self) -> bool:
        if not self.type:  # a proxy may have rewritten a success, or lost its node
            return not self.unsent and not 300 <= self.status < 500
        return self.type == "superseded" or (self.is_transient() and self.status not in (429, 503))

    def is_transient(self) -> bool:
        if self.status in (501, 507):
            return not self.type
        return self.status in (0, 429) or self.status >= 500

    def may_be_due_to_writer(self) -> bool:
        return self.type in ("needs-raft", "bad-parameter", "not-available", "idempotency-table-full")

    def is_outage(self) -> bool:
        """Whether the node may be dead, frozen or cut off, and is not just loaded."""
        is_loaded = self.status == 429 or self.type in ("busy", "in-transaction", "idempotency-table-full")
        return self.is_transient() and not is_loaded

    def error(self) -> NotDoneError:
        text = (
            f"{self.endpoint} answered {self.status} {self.type}" if self.status else f"no answer from {self.endpoint}"
        )
        key = f" for {self.key!r}" if self.key else ""
        error = _CLASSES.get(self.type, NotDoneError)(f"{text.strip()}{key}: {self.detail}")
        error.status, error.type, error.key = self.status, self.type, self.key
        error._transient, error._retry_after = self.is_transient(), self.retry_after
        return error


def unknown_if(in_doubt: bool, error: KvorumError) -> KvorumError:
    if not in_doubt or isinstance(error, OutcomeUnknownError):
        return error
    unknown = OutcomeUnknownError(f"the outcome of the write is unknown: {error}")
    vars(unknown).update(vars(error))
    return unknown
