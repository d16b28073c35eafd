"""The batches of the application: atomic ones, and those of any size."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial

from ._answer import Answer
from ._call import Call
from ._errors import KvorumError, OutcomeUnknownError
from ._failure import Failure
from ._lines import HEADERS, MAX_LINES, Line, Part, as_unsent, give_up, send_lines
from ._operations import Entry, Operation, find_defect
from ._sender import Sender

_MAX_PART_BYTES = 1 << 20


class BatchError(KvorumError):
    """Some operations of a batch have failed, and the others were applied.

    It is also an `OutcomeUnknownError` if one of its results is. Its `key`, `type` and `status` are those of the
    first failure.
    """

    results: list[Entry | KvorumError | None]
    """For each operation its result, a `NotDoneError` or an `OutcomeUnknownError`."""


class _UnknownBatchError(BatchError, OutcomeUnknownError):
    pass


async def send_atomic(
    sender: Sender,
    keyspace: str,
    operations: Iterable[Operation],
    idempotency_key: str = "",
    explain: Callable[[str], object] | None = None,
) -> list[Entry | None]:
    """Raises the `Failure` of the request, or that of the first line that has failed."""
    lines = [Line(operation) for operation in operations]
    is_write = any([line.operation.is_write for line in lines])
    for line in lines:
        if defect := find_defect(line.operation):
            raise replace(defect, key=line.key)

    def read(answer: Answer) -> Failure | None:
        for line, row in zip(lines, answer.rows(len(lines) + 1), strict=False):
            line.read(answer, row)
            if line.failure and line.failure.type not in ("key-not-found", "not-done"):
                return line.failure
        if answer.status != 200:
            raise answer.foreign()
        return None

    body = b"".join(line.text for line in lines)
    call = Call("POST", keyspace, query={"atomic": "true"}, headers=HEADERS, body=body, is_write=is_write)
    call.explain = explain
    call.set_idempotency_key(idempotency_key)
    if lines and (aborted := await sender.send(call, read)):
        raise aborted
    return [line.entry for line in lines]


async def send_batch(
    sender: Sender, keyspace: str, operations: Iterable[Operation], explain: Callable[[str], object] | None
) -> list[Entry | None]:
    lines = [Line(operation) for operation in operations]
    if len({line.key for line in lines}) < len(lines):
        raise ValueError("the batch has a key twice")
    for line in lines:
        line.failure = find_defect(line.operation)
    headers = sender.cluster.headers_of_caller()  # only once: a hook that failed later would hide the results so far
    new_part = partial(Part, "POST", keyspace, caller_headers=headers, outwaits_rate_limits=True, explain=explain)
    stop: Failure | None = None
    for part in _parts([line for line in lines if not line.failure]):
        if stop:
            give_up(part, as_unsent(stop))
        else:
            stop = await send_lines(sender, part, new_part)
    results = [failure.error() if (failure := line.own_failure()) else line.entry for line in lines]
    if errors := [result for result in results if isinstance(result, KvorumError)]:
        raise _batch_error(errors, results)
    return [line.entry for line in lines]


def _parts(lines: list[Line]) -> Iterator[list[Line]]:
    start = size = 0
    for end, line in enumerate(lines, 1):
        size += len(line.text)
        if end - start == MAX_LINES or size >= _MAX_PART_BYTES or end == len(lines):
            yield lines[start:end]
            start, size = end, 0


def _batch_error(errors: list[KvorumError], results: list[Entry | KvorumError | None]) -> BatchError:
    first = errors[0]
    kind = _UnknownBatchError if any([isinstance(each, OutcomeUnknownError) for each in errors]) else BatchError
    error = kind(f"{len(errors)} of {len(results)} operations have failed; the first: {first}")
    error.status, error.type, error.key = first.status, first.type, first.key
    error.results = results
    return error
