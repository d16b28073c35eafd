"""The exceptions that applications get."""


class KvorumError(Exception):
    """The base of this package's exceptions. Its attributes describe the last attempt."""

    status: int = 0
    """0 without an answer."""
    type: str = ""
    """A node's type of problem, such as "quota-exceeded"; empty for a proxy's answer."""
    key: str = ""
    """The key of the operation that has failed."""


class OutcomeUnknownError(KvorumError):
    """The write may have been applied, or may be later."""


class NotDoneError(KvorumError):
    """Nothing was changed, and nothing will be."""


class ConditionFailedError(NotDoneError):
    """The condition of a write or a read did not hold."""


class NotModifiedError(NotDoneError):
    """The key still has the ETag that a read has named as `if_changed`."""


class OutOfRangeError(NotDoneError):
    """The sum of an add would be beyond its bounds."""


class HistoryGoneError(NotDoneError):
    """The history no longer has the changes after the cursor."""


class LockedError(NotDoneError):
    """Somebody else holds the lock."""


class LockLostError(KvorumError):
    """Somebody else may have taken the lock."""
