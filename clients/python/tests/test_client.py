import asyncio
import json
import multiprocessing
import threading
import time

import pytest
from conftest import answer

import kvorum
from kvorum import Add, Get, NotDoneError, OutcomeUnknownError

KEPT = answer("ok put").replace("close", "keep-alive\r\nContent-Length: 0")


def lines(*results):
    rows = [{"status": int(result[:3]), "type": "urn:kvorum:problem:" + result[4:]} for result in results]
    return answer("no lines") + "".join(json.dumps(row) + "\n" for row in [*rows, {"failed": 0}])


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


def test_a_silent_endpoint_is_avoided(start_node, connect):
    silent, sound = start_node("silence"), start_node(answer("ok put"))
    sound.config.endpoints += silent.config.endpoints
    sound.config.timeout = 4
    shop = connect(sound.config)
    for _ in range(10):
        shop.put("a", "")
    assert len(silent.requests) == 1
    assert sound.requests[-1]["writer"].endswith(".10")


@pytest.mark.filterwarnings("ignore:.*fork")
def test_a_forked_process_shares_no_writer_connection_or_lock(start_node):
    def work():
        shop.put("a", "")
        assert not lock.held
        lock.__exit__(None)

    node = start_node(KEPT, KEPT, answer("ok delete"))
    with kvorum.Client(node.config) as client, (shop := client.keyspace()).lock("b", ttl=600) as lock:
        child = multiprocessing.get_context("fork").Process(target=work)
        child.start()
        child.join()
    taken, forked, released = node.requests
    assert child.exitcode == 0
    assert forked["writer"] != released["writer"]
    assert taken["peer"] == released["peer"] != forked["peer"]


def test_a_frozen_node_behind_a_service_costs_only_its_connections(start_node, connect):
    node = start_node(lambda: shop.put("meanwhile", "") and answer("break"), KEPT)
    shop = connect(node.config)
    shop.put("a", "")
    assert node.requests[1]["peer"] == node.requests[2]["peer"]


def test_a_waiter_frees_the_lock_that_its_lost_request_has_taken(start_node, connect):
    node = start_node(
        *map(answer, ["break", "wait an hour"]),
        lambda: answer("ok get")[:-1] + node.requests[0]["body"].decode(),
        *map(answer, ["ok delete", "404 key-not-found", "ok put", "ok delete"]),
    )
    with connect(node.config).lock("a", ttl=600):
        assert node.requests[3]["method"] == "DELETE"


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
    node = start_node(lambda: cancelled.wait() and answer("ok put"), answer("ok delete"))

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
    assert [request["method"] for request in node.requests] == ["PUT", "DELETE"]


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
        lambda _: kvorum.Client(kvorum.Config(timeout=3600)),
    ],
)
def test_bad_input_sends_nothing(call, start_node, connect):
    node = start_node(answer("ok put"))
    with pytest.raises((TypeError, ValueError)):
        call(connect(node.config))
    assert not node.requests
