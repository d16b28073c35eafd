import asyncio
import gc
import itertools
import threading
import time
from dataclasses import replace
from datetime import timedelta

import pytest
from conftest import answer, lines, wait_until

import kvorum
from kvorum import Add, Get, NotDoneError, OutcomeUnknownError, Put
from kvorum._endpoint import MAX_SILENCE

NO_LINES = ["400 bad-parameter"] * 2  # to a wait with a writer, and without


def test_a_batch_repeats_only_its_open_lines(start_node, connect):
    node = start_node(
        lines("200", "507 disk-full", "503 busy", "504 outcome-unknown", "504 outcome-unknown", "503 busy"),
        lines("200", "507 disk-full", "503 busy", "503 busy"),
        answer("403 forbidden"),
    )
    with pytest.raises(kvorum.BatchError) as failed:
        connect(node.config).batch([*map(Add, "abcde"), Get("f")])
    expected = [kvorum.Entry, NotDoneError, kvorum.Entry, OutcomeUnknownError, OutcomeUnknownError, NotDoneError]
    assert isinstance(failed.value, OutcomeUnknownError)
    assert list(map(type, failed.value.results)) == expected
    assert [request["body"].count(b"\n") for request in node.requests] == [6, 4, 2]
    assert len({request["writer"] for request in node.requests}) == 1


def test_a_waiter_frees_the_lock_that_its_lost_request_has_taken(start_node, connect):
    node = start_node(
        *map(answer, ["break", "wait four seconds"]),
        lambda: answer("ok get")[:-1] + node.requests[0]["body"].decode(),
        *map(answer, ["ok delete", "404 key-not-found", "ok put", "ok delete"]),
    )
    node.config.timeout = 4
    with connect(node.config).lock("a", ttl=600):
        assert node.requests[3]["method"] == "DELETE"


def test_a_waiter_honours_retry_after_across_its_polls(start_node, connect):
    script = ["412 precondition-failed", "wait four seconds", "404 key-not-found", "ok put", "ok delete"]
    node = start_node(*map(answer, script))
    node.config.timeout = 3
    with connect(node.config).lock("a", ttl=600):
        assert node.requests[2]["time"] - node.requests[1]["time"] >= 4


def test_a_waiter_polls_where_the_cluster_has_no_lines(start_node, connect):
    node = start_node(*map(answer, [*NO_LINES, "412 precondition-failed", "404 key-not-found", "ok put", "ok delete"]))
    with connect(node.config).lock("a", ttl=600):
        assert [request["method"] for request in node.requests] == ["PUT", "PUT", "PUT", "GET", "PUT"]


def test_a_waiter_renews_its_lock_first_after_a_long_wait(start_node, connect):
    node = start_node(lambda: time.sleep(2.1) or answer("ok put"), answer("ok put"), answer("ok delete"))
    with connect(node.config).lock("a", ttl=10):
        assert [request["method"] for request in node.requests] == ["PUT", "PATCH"]


def test_a_waiter_polls_less_often_after_a_rate_limit(start_node, connect):
    node = start_node(*map(answer, [*NO_LINES, "412 precondition-failed", *["429 rate-limited"] * 2, "ok get"]))
    with pytest.raises(kvorum.LockedError), connect(node.config).lock("a", wait=2):
        pass
    assert len(node.requests) - len(NO_LINES) <= 5


def test_a_waiter_polls_after_a_lost_request_to_a_cluster_without_lines(start_node, connect):
    node = start_node(*map(answer, ["break", "400 bad-parameter", "ok put", "ok delete"]))
    with connect(node.config).lock("a", ttl=600):
        assert len(node.requests) == 3


def test_a_closed_client_ends_its_waiter_for_certain(start_node):
    closed = threading.Event()
    node = start_node(lambda: closed.wait() and "", answer("412 precondition-failed"))
    client = kvorum.Client(node.config)
    threading.Thread(target=lambda: (wait_until(lambda: node.requests), client.close(), closed.set())).start()
    with pytest.raises(kvorum.NotDoneError, match="closed"), client.keyspace().lock("a", ttl=600):
        pass
    assert node.requests[0]["writer"] == node.requests[1]["writer"]


def test_a_lock_without_renewals_is_lost_before_its_ttl(start_node, connect):
    node, began = start_node(answer("ok put"), answer("503 no-leader")), time.monotonic()
    with pytest.raises(kvorum.LockLostError), connect(node.config).lock("a", ttl=6) as lock:
        assert lock.wait_lost()
        assert time.monotonic() - began < 5
        node.answers = [answer("ok delete")]


def test_a_lock_ends_with_its_client(start_node):
    client = kvorum.Client(start_node(answer("ok put")).config)
    with pytest.raises(kvorum.LockLostError, match="closed"), client.keyspace().lock("a", ttl=10) as lock:
        client.close()
        assert lock.wait_lost()


def test_a_lock_is_released_after_its_client_is_closed(start_node):
    node = start_node(answer("ok put"), answer("ok delete"))
    with (client := kvorum.Client(node.config)).keyspace().lock("a", ttl=600):
        client.close()
    assert [request["method"] for request in node.requests] == ["PUT", "DELETE"]


def test_times_may_be_timedeltas(start_node, connect):
    node = start_node(answer("ok put"), answer("ok delete"))
    with connect(replace(node.config, timeout=timedelta(minutes=1))).lock("a", ttl=timedelta(hours=1)) as lock:
        assert not lock.wait_lost(timedelta(milliseconds=1))


def test_closing_the_client_ends_the_wait_for_a_rate_limit(start_node):
    node = start_node(answer("wait an hour"))
    client = kvorum.Client(node.config)
    threading.Thread(target=lambda: (wait_until(lambda: node.requests), client.close())).start()
    with pytest.raises(kvorum.BatchError, match="closed"):
        client.keyspace().batch([Add("a")])


@pytest.mark.parametrize("clock", ["time", "monotonic"])
def test_a_write_in_doubt_is_not_repeated_after_a_suspension(clock, start_node, monkeypatch):
    def suspend():
        real = getattr(time, clock)
        monkeypatch.setattr(time, clock, lambda: real() + 301)
        return answer("break")

    node = start_node(suspend, answer("ok add"))
    with kvorum.Client(replace(node.config, timeout=3600)) as client, pytest.raises(OutcomeUnknownError):
        client.keyspace().add("a")
    assert len(node.requests) == 1


@pytest.mark.parametrize(
    "row", ['{"status":"200"}', '{"status":200,"etag":7}', '{"status":200,"value64":"A"}', '{"status":409,"type":1}']
)
def test_a_malformed_result_of_a_write_is_an_unknown_outcome(row, start_node, connect):
    with pytest.raises(OutcomeUnknownError):
        connect(start_node(answer("no lines") + row + '\n{"failed":0}\n').config).atomic([Add("a")])


@pytest.mark.parametrize(
    "bad",
    [
        Get(""),
        Get("k" * 1025),
        Put("bad", bytes(2**20 + 1)),
        Put("bad", "", ttl=0.5),
        Put("bad", "", ttl=timedelta(days=3651)),
        Put("bad", "", if_exists=True, if_absent=True),
        Add("bad", 2**63),
        Add("bad", None),
        Add("bad", min=2, max=1),
        kvorum.Touch("bad", None),
    ],
    ids=lambda bad: repr(bad)[:12],
)
def test_an_operation_that_no_node_would_take_fails_alone(bad, start_node, connect):
    node = start_node(lines("200", "200"))
    with pytest.raises(kvorum.BatchError) as failed:
        connect(node.config).batch([Add("a"), bad, Add("b")])
    assert list(map(type, failed.value.results)) == [kvorum.Entry, NotDoneError, kvorum.Entry]
    assert failed.value.key == bad.key
    assert [request["body"].count(b"\n") for request in node.requests] == [2]


def test_a_list_that_begins_again_is_logged_and_its_cursors_stay_hidden(start_node, connect, caplog):
    node = start_node(*map(answer, ["page of a list", "410 history-gone", "whole list"]))
    with connect(node.config).watch(since="start", cursors=True) as events:
        seen = [event.cursor or event.type for event in itertools.islice(events, 6)]
    assert seen == ["start", "put", "start", "put", "listed", "c1"]
    assert caplog.text.count("lists all keys again") == 1


def test_losers_of_a_conflict_run_one_at_a_time(start_node):
    def write(name, transaction):
        runs.append(name)
        transaction.put("b", "")
        transaction.put("a", "")
        if runs == ["first", "first"]:
            lose("second")

    def lose(name):
        with pytest.raises(kvorum.ConditionFailedError, match="last 'a'"):
            client.keyspace().transact(lambda transaction: write(name, transaction))

    node, runs = start_node(lines("412 precondition-failed", "424 not-done").replace("200", "412", 1)), []
    node.config.timeout = 4
    with kvorum.Client(node.config) as client:
        lose("first")
    assert runs == ["first", "first", "second"]


def test_a_cancelled_task_releases_the_lock_that_it_was_taking(start_node):
    cancelled = threading.Event()
    node = start_node(lambda: cancelled.wait() and answer("ok put"), answer("ok put"), answer("ok delete"))

    async def main():
        async with kvorum.AsyncClient(node.config) as client:
            task = asyncio.create_task(client.keyspace().lock("a", ttl=600).__aenter__())
            while not node.requests:
                await asyncio.sleep(0.01)
            task.cancel()
            cancelled.set()
            await task

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(main())
    assert [request["method"] for request in node.requests] == ["PUT", "PUT", "DELETE"]
    assert node.requests[0]["writer"] == node.requests[1]["writer"]


def test_a_cancelled_wait_for_a_lock_reports_no_error_when_its_request_fails(start_node):
    cancelled = threading.Event()
    node = start_node(lambda: cancelled.wait() and answer("403 forbidden"))
    reported: list[object] = []

    async def main() -> None:
        asyncio.get_running_loop().set_exception_handler(lambda _, context: reported.append(context))
        async with kvorum.AsyncClient(node.config) as client:
            task = asyncio.create_task(client.keyspace().lock("a", ttl=600).__aenter__())
            while not node.requests:
                await asyncio.sleep(0.01)
            task.cancel()
            cancelled.set()
            await task

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(main())
    gc.collect()  # asyncio reports an exception that nobody has retrieved when it frees the task
    assert reported == []


@pytest.mark.parametrize("steps", range(4))
def test_a_cancellation_is_not_lost_when_a_wait_for_a_socket_ends(steps, start_node):
    """A busy event loop runs the timer of the wait and the cancellation one right after the other."""
    node = start_node("silence", answer("ok get"))

    async def main():
        async with kvorum.AsyncClient(node.config) as client:
            task = asyncio.create_task(client.keyspace().get("a"))
            while not node.requests:
                await asyncio.sleep(0.01)
            await asyncio.sleep(0.01)
            time.sleep(MAX_SILENCE)
            for _ in range(steps):
                await asyncio.sleep(0)
            task.cancel()
            with pytest.raises(asyncio.CancelledError):
                await task

    asyncio.run(main())


def test_the_blocking_client_works_inside_an_event_loop(start_node):
    async def notebook():
        with kvorum.Client(start_node(answer("first page"), answer("ok scan")).config) as client:
            return [entry.key for entry in client.keyspace().scan()]

    assert asyncio.run(notebook()) == ["a", "b"]


@pytest.mark.parametrize(
    "call",
    [
        lambda shop: shop.put("a", 5),
        lambda shop: shop.put("a", "", ttl="5m"),
        lambda shop: shop.put("a", "", idempotency_key="a\r\nHost: b"),
        lambda shop: shop.add("a", 1.5),
        lambda shop: shop.put("a", "", if_match=None),
        lambda shop: shop.batch([Add("a"), Add(b"a")]),
        lambda shop: shop.atomic([Get("a"), Add("b")]),
        lambda shop: shop.lock("a", ttl=0),
        lambda _: kvorum.Client(kvorum.Config(endpoints=["ftp://a"])),
        lambda _: kvorum.Client(kvorum.Config(endpoints="http://a")),
        lambda _: kvorum.Client(kvorum.Config(token="kvt_" + "0" * 86)),
        lambda _: kvorum.Client(kvorum.Config(timeout=0)),
    ],
)
def test_bad_input_sends_nothing(call, start_node, connect):
    node = start_node(answer("ok put"))
    with pytest.raises((TypeError, ValueError)):
        call(connect(node.config))
    assert not node.requests
