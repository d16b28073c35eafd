"""Passes the caller's trace on to the nodes, if the application uses OpenTelemetry."""

import sys
from collections.abc import Iterable
from importlib import import_module

from ._config import log
from ._headers import checked_headers
from ._interrupts import raise_interrupt

_SAMPLED_FLAGS = tuple("13579bdf")  # a traceparent ends with its flags in hexadecimal, and the lowest bit means sampled


def trace_headers() -> dict[str, str]:
    """Returns what the application's propagator makes of the current context.

    An application that has not imported OpenTelemetry can have no context, so the client never imports it first.
    """
    current_context = getattr(sys.modules.get("opentelemetry.context"), "get_current", None)
    if not current_context or not current_context():
        return {}
    headers: dict[str, str] = {}
    try:
        import_module("opentelemetry.propagate").inject(headers)
        return checked_headers(headers)
    except Exception as error:  # tracing must not break calls
        raise_interrupt(error)
        log.warning("a call goes without its trace, because the propagator of OpenTelemetry has failed: %r", error)
        return {}


def choose_trace(traces: Iterable[dict[str, str]]) -> dict[str, str]:
    """A request can belong to only one trace. It takes the first that is sampled, or else the first."""
    return max(filter(None, traces), key=_is_sampled, default={})


def _is_sampled(headers: dict[str, str]) -> bool:
    return headers.get("traceparent", "").endswith(_SAMPLED_FLAGS)
