"""Sends operations as the lines of one batch, in which each succeeds or fails by itself."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import ClassVar

from ._answer import Answer, Row
from ._call import Call
from ._failure import Failure, refusal
from ._operations import Entry, Operation, entry_of_row, to_line, to_text
from ._sender import Sender

MAX_LINES = 256  # for one number of a writer
HEADERS = {"content-type": "application/x-ndjson"}


class Line:
    """An operation and its outcome so far."""

    def __init__(self, operation: Operation) -> None:
        self.operation = operation
        self.key = to_text(operation.key)
        self.text = to_line(operation)
        self.entry: Entry | None = None
        self.failure: Failure | None = None
        """The failure of its last attempt. It has no key if the request has failed as a whole."""
        self.in_doubt = False
        self.is_abandoned = False
        """Whether its caller has left, so that it is not sent again."""

    def read(self, answer: Answer, row: Row) -> None:
        if row.get("status", 0) // 100 == 2:
            self.entry = entry_of_row(row | {"key": self.key})
            self.failure = None
        else:
            self.note_failure(answer.failure(row, self.key))

    def note_failure(self, failure: Failure) -> None:
        self.failure = failure
        self.in_doubt = self.operation.is_write and failure.leaves_doubt(self.in_doubt)

    def end(self) -> None:
        """Is called when the outcome is final."""

    def own_failure(self) -> Failure | None:
        """Returns the failure with the key and the doubt of this line. A missing key is no failure."""
        if not self.failure or self.failure.type == "key-not-found":
            return None
        return replace(self.failure, key=self.key, in_doubt=self.in_doubt)


async def send_lines(sender: Sender, lines: list[Line], new_part: Callable[[], Part]) -> Failure | None:
    """Ends all lines. Returns the failure at which it has given up, unless that was the fault of single lines.

    `new_part` makes a request without lines. It is called again for each half of a batch that a node has rejected.
    """
    part = new_part()
    part.headers, part.lines = HEADERS, lines
    part.is_write = any([line.operation.is_write for line in lines])
    try:
        await sender.send(part, part.read)
        return None
    except Failure as caught:
        failure, open_lines = caught, part.lines
    has_bad_line = failure.may_be_due_to_one_line() and not any([line.in_doubt for line in open_lines])
    if not has_bad_line or len(open_lines) == 1 or not part.may_be_halved:
        give_up(open_lines, failure)
        return None if has_bad_line or failure.is_locked_key() else failure
    middle = len(open_lines) // 2
    if stop := await send_lines(sender, open_lines[:middle], new_part):
        give_up(open_lines[middle:], as_unsent(stop))
        return stop
    return await send_lines(sender, open_lines[middle:], new_part)


def give_up(lines: list[Line], failure: Failure) -> None:
    """Ends the lines. If the failure is that of a single line, each keeps its own."""
    for line in lines:
        if not failure.key:
            line.failure = failure
        line.end()


def as_unsent(failure: Failure) -> Failure:
    """Returns the failure for lines that are not sent because of it."""
    return replace(failure, key="", in_doubt=False)


@dataclass(eq=False)
class Part(Call):
    """Each attempt has the lines that are still open."""

    may_be_halved: ClassVar[bool] = True
    lines: list[Line] = field(default_factory=list)

    def prepare_attempt(self) -> None:
        super().prepare_attempt()
        self.lines = [line for line in self.lines if not line.is_abandoned]
        if not self.lines:
            raise refusal("all calls were cancelled")
        self.body = b"".join([line.text for line in self.lines])

    def read(self, answer: Answer) -> None:
        for line, row in zip(self.lines, answer.rows(len(self.lines) + 1), strict=False):
            line.read(answer, row)
        again: dict[Line, Failure] = {}
        for line in self.lines:
            if line.failure and line.failure.is_transient():
                again[line] = line.failure
            else:
                line.end()
        self.lines = list(again)
        if again:
            raise max(again.values(), key=Failure.may_have_applied)

    def note_failure(self, failure: Failure) -> None:
        super().note_failure(failure)
        if not failure.key:
            for line in self.lines:
                line.note_failure(failure)
