"""Tells an exception of a signal handler from the errors of the code that it has interrupted.

Python runs a handler between any two steps of the main thread, and the handler may raise any class. So its
`TimeoutError` or `OSError` looks like an error of the network, and only the traceback shows the difference. Wherever
this package catches a class that isn't its own, it first calls `raise_interrupt`.

Python drops an exception that comes while it finalizes a generator. So the package leaves no generator unfinished, and
passes lists to `any`.
"""

import itertools
import signal
from types import FrameType


def raise_interrupt(error: BaseException) -> None:
    """Raises the exception of a signal handler, if that is what has led to this error."""
    if (interrupt := find_interrupt(error)) is not None:
        raise interrupt


def find_interrupt(error: BaseException) -> BaseException | None:
    """Returns the error if a signal handler has raised it, or else such an exception that the error has replaced."""
    frames = _frames_of(error)
    if any([_is_handler(frame, interrupted) for interrupted, frame in itertools.pairwise(frames)]):
        return error
    # The application may call the client while it handles an earlier interrupt. That one was caught in another frame.
    replaced = error.__cause__ or error.__context__
    if replaced and replaced is not error and replaced.__traceback__ and replaced.__traceback__.tb_frame in frames:
        return find_interrupt(replaced)
    return None


def _frames_of(error: BaseException) -> list[FrameType]:
    frames = []
    entry = error.__traceback__
    while entry:
        frames.append(entry.tb_frame)
        entry = entry.tb_next
    return frames


def _is_handler(frame: FrameType, interrupted: FrameType) -> bool:
    """A handler gets the interrupted frame as its last argument. One that has deleted it may still be installed."""
    for value in frame.f_locals.values():
        if value is interrupted or (type(value) is tuple and value and value[-1] is interrupted):
            return True
    code = frame.f_code
    has_changed_arguments = not set(code.co_varnames[: code.co_argcount]).issubset(frame.f_locals)
    return has_changed_arguments and any(
        [getattr(signal.getsignal(number), "__code__", None) is code for number in signal.valid_signals()]
    )
