"""Several operations in one request."""

from collections.abc import Iterable, Iterator

from ._answer import Answer, Row
from ._errors import Failure, KvorumError, NotDoneError, OutcomeUnknownError, unknown_if
from ._operations import Entry, Get, Operation, entry_of_row, to_line, to_text
from ._sender import Call, Sender

_MAX_LINES = 256  # for one number of a writer
_MAX_BYTES = 1 << 20


class BatchError(KvorumError):
    """Some operations of a batch have failed, and the others were applied.

    It is also an `OutcomeUnknownError` if one of its results is.
    """

    results: list[Entry | KvorumError | None]
    """For each operation its result, a `NotDoneError` or an `OutcomeUnknownError`."""


class _UnknownBatchError(BatchError, OutcomeUnknownError):
    pass


class _Line:
    def __init__(self, operation: Operation) -> None:
        self.operation, self.key, self.text = operation, to_text(operation.key), to_line(operation)
        self.entry: Entry | None = None
        self.error: KvorumError | None = None

    def read(self, answer: Answer, row: Row) -> Failure | None:
        if row.get("status", 0) // 100 == 2:
            self.entry = entry_of_row(row | {"key": self.key})
            return None
        failure = answer.failure(row, self.key)
        return None if failure.type == "key-not-found" else failure

    def fail(self, error: NotDoneError, in_doubt: bool) -> None:
        self.error = unknown_if(in_doubt and self.operation.is_write, error)


async def send_atomic(sender: Sender, keyspace: str, operations: Iterable[Operation]) -> list[Entry | None]:
    lines = [_Line(operation) for operation in operations]
    call = _call(keyspace, lines)
    call.query["atomic"] = "true"
    if call.is_write and any(isinstance(line.operation, Get) for line in lines):
        # A repeat would return the values of that later time.
        raise ValueError("an atomic batch takes gets or writes, not both: use transact")

    def read(answer: Answer) -> Failure | None:
        for line, row in zip(lines, answer.rows(len(lines) + 1), strict=False):
            if (failure := line.read(answer, row)) and failure.type != "not-done":
                return failure
        if answer.status != 200:
            raise answer.foreign()
        return None

    if lines and (aborted := await sender.send(call, read)):
        raise aborted.error()
    return [line.entry for line in lines]


async def send_batch(sender: Sender, keyspace: str, operations: Iterable[Operation]) -> list[Entry | None]:
    lines = [_Line(operation) for operation in operations]
    if len({line.key for line in lines}) < len(lines):
        raise ValueError("the batch has a key twice")
    stop: NotDoneError | None = None
    for part in _parts(lines):
        if stop:
            for unsent in part:
                unsent.fail(stop, in_doubt=False)
        else:
            stop = await _send_part(sender, keyspace, part)
    if errors := [line.error for line in lines if line.error]:
        kind = _UnknownBatchError if any(isinstance(each, OutcomeUnknownError) for each in errors) else BatchError
        error = kind(f"{len(errors)} of {len(lines)} operations have failed; the first: {errors[0]}")
        error.results = [line.error or line.entry for line in lines]
        raise error
    return [line.entry for line in lines]


def _parts(lines: list[_Line]) -> Iterator[list[_Line]]:
    start = size = 0
    for end, line in enumerate(lines, 1):
        size += len(line.text)
        if end - start == _MAX_LINES or size >= _MAX_BYTES or end == len(lines):
            yield lines[start:end]
            start, size = end, 0


async def _send_part(sender: Sender, keyspace: str, lines: list[_Line]) -> NotDoneError | None:
    """Repeats the lines that are still open, and returns why it has given up."""
    call = _call(keyspace, lines)

    def read(answer: Answer) -> None:
        again: dict[_Line, Failure] = {}
        for line, row in zip(lines, answer.rows(len(lines) + 1), strict=False):
            failure = line.read(answer, row)
            if failure and failure.is_transient():
                again[line] = failure
            elif failure:
                line.fail(failure.error(), not failure.is_result() and (call.in_doubt or failure.may_have_applied()))
        lines[:] = again
        if again:
            call.body = _call(keyspace, lines).body
            raise max(again.values(), key=Failure.may_have_applied)

    try:
        await sender.send_lines(call, read)
    except NotDoneError as error:
        for line in lines:
            line.fail(error, call.in_doubt)
        return error
    return None


def _call(keyspace: str, lines: list[_Line]) -> Call:
    body, is_write = b"".join(line.text for line in lines), any(line.operation.is_write for line in lines)
    return Call("POST", keyspace, headers={"Content-Type": "application/x-ndjson"}, body=body, is_write=is_write)
