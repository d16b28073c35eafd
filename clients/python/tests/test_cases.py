"""Runs clients/cases.json, as the clients for Java and Go do."""

import itertools
import time

import pytest
from conftest import TABLE, answer

import kvorum

CASES = [
    pytest.param(case, call, script, id=f"{case['why']}: {call} {script}")
    for case in TABLE["cases"]
    for call in case["calls"]
    for script in itertools.product(*(choices.split("|") for choices in case["answers"]))
]


def perform(shop, call, items):
    """Returns False for a missing key."""
    match call:
        case "get":
            entry = shop.get("a")
            assert not entry or entry.text == "5"
            return bool(entry)
        case "delete":
            return shop.delete("a")
        case "put":
            assert shop.put("a", "5", if_absent=True) == 7
        case "keyed":
            shop.put("a", "5", idempotency_key="k")
        case "add":
            assert shop.add("a") == 5
        case "atomic":
            shop.atomic([kvorum.Put("a", "5")])
        case "scan":
            items += [entry.key for entry in shop.scan()]
        case _:
            with shop.watch(since="c0" if call == "watch" else "start", all_changes=call == "changes") as events:
                while "end" not in items:
                    event = next(events)
                    items.append(event.key or event.type)
    return True


@pytest.mark.parametrize(("case", "call", "script"), CASES)
def test_the_client_follows_the_table(case, call, script, start_node, connect):
    node = start_node(*(answer(f"ok {call}" if name == "ok" else name) for name in script))
    items, began = [], time.monotonic()
    try:
        outcome = "ok" if perform(connect(node.config), call, items) else "missing"
    except kvorum.NotDoneError as error:
        outcome = "not done: " + error.type
    except kvorum.OutcomeUnknownError:
        outcome = "unknown"
    assert outcome.startswith(case["outcome"])
    assert time.monotonic() - began >= case.get("seconds", 0)
    assert len(node.requests) == len(script)
    writers = [request.get("writer") for request in node.requests]
    seen = {
        "items": " ".join(items),
        "writer": "".join({writers[0]: "w", None: "-"}[writer] for writer in writers),
        "cursors": " ".join(request.get("cursor") or request.get("from") or "-" for request in node.requests),
    }
    assert seen == {member: case.get(member, value) for member, value in seen.items()}
