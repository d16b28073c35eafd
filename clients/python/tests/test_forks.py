"""Connections, writers and locks belong to one process, and connections also to one event loop."""

import asyncio
import copy
import ctypes
import gc
import os
import pickle
import socket
import tempfile
import threading
import traceback
import weakref
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import anyio
import pytest
from conftest import answer, kept, wait_until
from store import Store

import kvorum

pytestmark = pytest.mark.filterwarnings("ignore:.*fork")

FORKS = pytest.mark.parametrize("fork", [os.fork, ctypes.PyDLL(None).fork], ids=["with hooks", "without hooks"])


def in_child(fork, work):
    if (pid := fork()) == 0:
        try:
            work()
            os._exit(0)
        except BaseException:
            traceback.print_exc()
            os._exit(1)
    assert os.waitpid(pid, 0)[1] == 0


@FORKS
def test_a_child_shares_no_writer_connection_or_lock(fork, serve):
    def work():
        assert shop.add("visits") == 1
        assert not lock.held
        lock.__exit__(None)
        client.close()

    store = serve(Store())
    with kvorum.Client(store.config) as client, (shop := client.keyspace()).lock("b", ttl=600) as lock:
        in_child(fork, work)
        assert shop.add("visits") == 2
    taken, forked, added, released = store.requests
    assert forked["writer"] != added["writer"]
    assert taken["peer"] == added["peer"] == released["peer"] != forked["peer"]


@FORKS
@pytest.mark.parametrize("open_other", [tempfile.TemporaryFile, socket.socket])
def test_a_daemon_keeps_the_files_that_have_the_numbers_of_its_parents_sockets(fork, open_other, serve):
    def work():
        with open_other() as other:
            os.dup2(other.fileno(), number)  # as if it had closed all descriptors, and opened a file
            assert shop.add("visits") == 2
            client.close()
            assert os.path.sameopenfile(other.fileno(), number)

    with kvorum.Client(serve(Store()).config) as client:
        (shop := client.keyspace()).add("visits")
        [[connection]] = client._state.local().sender.pool._idle.values()
        number = connection.channel._socket.fileno()
        in_child(fork, work)


@FORKS
def test_a_child_resumes_a_watch_on_a_connection_of_its_own(fork, start_node):
    def work():
        assert next(events).key == "end"

    node = start_node(answer("change") + answer("change").partition("\r\n\r\n")[2], answer("ok watch"))
    with kvorum.Client(node.config) as client, client.keyspace().watch(since="c0") as events:
        assert next(events).key == "a"
        in_child(fork, work)
        assert next(events).key == "a"
    assert [request["from"] for request in node.requests] == ["c0", "c1"]


@pytest.mark.parametrize("backend", ["asyncio", "trio"])
def test_an_async_client_serves_one_event_loop_after_the_other(backend, serve):
    store = serve(Store())
    client = kvorum.AsyncClient(store.config)
    assert [anyio.run(client.keyspace().add, "visits", backend=backend) for _ in range(6)] == [1, 2, 3, 4, 5, 6]
    assert len({request["writer"].partition(".")[0] for request in store.requests}) == 1
    assert len(client._state._locals) <= 1
    anyio.run(client.aclose, backend=backend)


def test_event_loops_that_run_at_the_same_time_share_writers_but_never_hold_the_same(serve):
    store, together = serve(Store()), threading.Barrier(4)
    store.intercept = lambda _, apply: (together.wait(60), apply())[1]
    client = kvorum.AsyncClient(store.config)
    with ThreadPoolExecutor(4) as threads:
        sums = threads.map(lambda _: asyncio.run(client.keyspace().add("visits")), range(20))
        assert sorted(sums) == list(range(1, 21))
    assert len({request["writer"].partition(".")[0] for request in store.requests}) == 4
    asyncio.run(client.aclose())


@FORKS
def test_the_event_loop_of_a_child_takes_no_writer_of_its_parent(fork, serve):
    store = serve(Store())
    client = kvorum.AsyncClient(store.config)
    asyncio.run(client.keyspace().add("visits"))
    in_child(fork, lambda: asyncio.run(client.keyspace().add("visits")))
    assert asyncio.run(client.keyspace().add("visits")) == 3
    asyncio.run(client.aclose())


async def leave_a_connection(shop, _):
    await shop.add("visits")


async def leave_a_lock(shop, _):
    await shop.lock("a", ttl=600).__aenter__()
    await asyncio.sleep(0)


async def leave_calls_of_all_stages(shop, store):
    """Calls are under way, alone and joined, and others wait in a lane or for a place."""
    while not any(request["method"] == "POST" for request in store.requests):
        await asyncio.gather(*(shop.get(f"k{n}") for n in range(40)))
    store.intercept = lambda *_: "silence"
    store.requests.clear()
    calls = [asyncio.create_task(shop.add(f"k{n}")) for n in range(200)]
    while len(store.requests) < 4:
        await asyncio.wait(calls, timeout=0.01)


@pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:coroutine .* was never awaited")
@pytest.mark.parametrize("is_closed", [False, True])
@pytest.mark.parametrize("work", [leave_a_connection, leave_a_lock, leave_calls_of_all_stages])
def test_an_event_loop_that_is_dropped_leaves_nothing_behind(work, is_closed, serve):
    store = serve(Store())
    client = kvorum.AsyncClient(replace(store.config, max_calls=4))
    descriptors = len(os.listdir("/dev/fd"))
    loop = asyncio.new_event_loop()
    loop.set_exception_handler(lambda *_: None)  # the log would keep the tasks that are reported as pending
    loop.run_until_complete(work(client.keyspace(), store))
    if is_closed:
        loop.close()
    loop = weakref.ref(loop)
    gc.collect()
    assert not loop()
    assert not client._state._locals
    wait_until(lambda: len(os.listdir("/dev/fd")) <= descriptors)


def test_the_garbage_collector_spares_the_tasks_of_the_client(serve):
    async def hold():
        async with kvorum.AsyncClient(store.config) as client, client.keyspace().lock("a", ttl=10) as lock:
            while len(store.requests) < 2:
                assert not await lock.wait_lost(0.5)
                gc.collect()

    store = serve(Store())
    asyncio.run(hold())


@FORKS
def test_a_child_that_drops_the_event_loop_of_its_parent_leaves_the_parent_its_calls(fork, start_node, monkeypatch):
    monkeypatch.setattr("kvorum._channel.MAX_SILENCE", 60)  # otherwise the parent would soon register its socket again
    answered = threading.Event()
    node = start_node(lambda: answered.wait() and answer("ok get"), answer("403 forbidden"))
    client, loop = kvorum.AsyncClient(node.config), asyncio.new_event_loop()
    call = loop.create_task(client.keyspace().get("a"))
    while not node.requests:
        loop.run_until_complete(asyncio.sleep(0.01))
    loop.run_until_complete(asyncio.sleep(0.01))
    try:
        in_child(fork, call.get_coro().close)  # as the garbage collector does
    finally:
        answered.set()
    assert loop.run_until_complete(call).text == "5"
    loop.close()


def test_a_lock_may_be_left_in_another_event_loop(serve):
    store = serve(Store())
    client = kvorum.AsyncClient(store.config)
    lock = asyncio.run(client.keyspace().lock("a", ttl=600).__aenter__())
    asyncio.run(lock.__aexit__(None))
    asyncio.run(client.aclose())
    assert not store.entries


@pytest.mark.parametrize("clone", [lambda shop: pickle.loads(pickle.dumps(shop)), copy.deepcopy])
def test_the_copy_of_a_keyspace_has_a_client_of_its_own(clone, start_node):
    node = start_node(kept(answer("ok put")), answer("ok put"))
    with kvorum.Client(node.config) as client:
        client.keyspace("shop").put("a", "")
        clone(client.keyspace("shop")).put("a", "")
    first, second = node.requests
    assert first["path"] == second["path"]
    assert first["writer"].partition(".")[0] != second["writer"].partition(".")[0]
