"""Connections, writers and locks belong to one process and one event loop."""

import asyncio
import copy
import ctypes
import os
import pickle
import socket
import tempfile
import traceback

import anyio
import pytest
from conftest import answer, kept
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
    assert len({request["writer"].partition(".")[0] for request in store.requests}) == 6
    assert len(client._state._locals) == 1
    anyio.run(client.aclose, backend=backend)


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
