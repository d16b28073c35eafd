"""Runs clients/cases.json, as the clients for Java and Go do."""

import itertools
import json
import re
import time

import pytest
from conftest import TABLE, answer, give_up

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
        case "keeping":
            shop.atomic([kvorum.Put("a", "5", keep_ttl=True)])
        case "transact":
            # The blocking `transact` can't run on the event loop that `connect` may have put behind it.
            kvorum._blocking.finish(shop._inner.transact(rewrite))
        case "recreate":
            kvorum._blocking.finish(shop._inner.transact(recreate))
        case "batch" | "large batch":
            large = [kvorum.Put("large", bytes(2**20 + 1))] if call == "large batch" else []
            write_batch(shop, [kvorum.Put("a", "5"), *large, kvorum.Put("b", "5")], items)
        case "scan":
            items += [entry.key for entry in shop.scan()]
        case _:
            with shop.watch(since="c0" if call == "watch" else "start", all_changes=call == "changes") as events:
                while "end" not in items:
                    event = next(events)
                    items.append(event.key or event.type)
    return True


async def rewrite(tx):
    tx.put("a", await tx.get("a"))


async def recreate(tx):
    value = await tx.get("a")
    tx.delete("a")
    tx.put("a", "")
    tx.put("a", value)
    tx.delete("b")
    tx.put("b", value, keep_ttl=True)


def write_batch(shop, puts, items):
    """Raises the error of the first operation that has failed."""
    try:
        items += [entry.key for entry in shop.batch(puts)]
    except kvorum.BatchError as error:
        items += [result.key for result in error.results if isinstance(result, kvorum.Entry)]
        first = next(result for result in error.results if isinstance(result, kvorum.KvorumError))
        assert error.key == first.key
        raise first from None


def outcome_of(shop, call, items):
    """Returns the outcome as the table has it, and the error if there is one."""
    try:
        return "ok" if perform(shop, call, items) else "missing", None
    except kvorum.NotDoneError as error:
        return "not done: " + error.type, error
    except kvorum.OutcomeUnknownError as error:
        return "unknown", error


def keys_in(body):
    return ",".join(json.loads(line)["key"] for line in body.splitlines())


@pytest.mark.parametrize("connect", ["blocking", "asyncio"], indirect=True)
@pytest.mark.parametrize(("case", "call", "script"), CASES)
def test_the_client_follows_the_table(case, call, script, start_node, connect):
    answers = [answer(f"ok {call}" if name == "ok" else name) for name in script]
    node = start_node(*answers, endpoints=case.get("endpoints", 1))
    node.config.timeout = case.get("timeout", node.config.timeout)
    node.config.headers = {"X-Gateway-Key": "open"}
    shop, requests, items, began = connect(node.config), node.requests, [], time.monotonic()
    calls = 1
    if "givesUpAfter" in case:
        give_up(lambda: perform(shop, call, items), lambda: requests, case["givesUpAfter"])
        calls = len(script) - 1
    for _ in range(calls):
        outcome, error = outcome_of(shop, call, items)
        assert outcome.startswith(case["outcome"])

    assert time.monotonic() - began >= case.get("seconds", 0)
    assert len(requests) == len(script)
    for request in requests:
        assert request["headers"]["X-Gateway-Key"] == "open"
        assert request["headers"]["User-Agent"].startswith("kvorum")
        assert request.get("from") != "start" or request["headers"]["Prefer"] == "resumable-list"
    asked = "".join("a" if request["server"] == requests[0]["server"] else "b" for request in requests)
    assert re.fullmatch(case.get("asked", ".*"), asked)
    assert call != "transact" or requests[0]["headers"]["Kvorum-Want-Deadline"] == "true"
    for pattern in case.get("sends", []):
        assert re.search(pattern.encode(), requests[-1]["body"])
    if "items" in case:
        assert " ".join(items) == case["items"]
    if "writer" in case:
        marks = {requests[0].get("writer"): "w", None: "-"}
        assert "".join(marks[request.get("writer")] for request in requests) == case["writer"]
    if "cursors" in case:
        assert " ".join(request.get("cursor") or request.get("from") or "-" for request in requests) == case["cursors"]
    if "lines" in case:
        assert " ".join(keys_in(request["body"]) for request in requests) == case["lines"]
    if "names" in case:
        assert error.key == case["names"]
        assert repr(case["names"]) in str(error)
