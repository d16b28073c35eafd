"""The client avoids the endpoints and addresses that don't answer, and only those."""

import random
import socket
import ssl
import time
from contextlib import ExitStack, suppress

import pytest
import trustme
from conftest import ScriptedNode, answer, give_up, kept

import kvorum
from kvorum._endpoint import Endpoint

KEPT = kept(answer("ok put"))


def test_a_silent_endpoint_is_avoided(start_node, connect):
    silent, sound = start_node("silence"), start_node(answer("ok put"))
    sound.config.endpoints += silent.config.endpoints
    sound.config.timeout = 4
    shop = connect(sound.config)
    for _ in range(10):
        shop.put("a", "")
    assert len(silent.requests) == 1
    assert sound.requests[-1]["writer"].endswith(".10")


def test_a_frozen_node_behind_a_service_costs_only_its_connections(start_node, connect):
    node = start_node(lambda: shop.put("meanwhile", "") and answer("break"), KEPT)
    shop = connect(node.config)
    shop.put("a", "")
    assert node.requests[1]["peer"] == node.requests[2]["peer"]


@pytest.mark.parametrize("seed", range(50))
def test_overlapping_waits_count_once(seed, monkeypatch):
    generator, endpoint, silent_ticks = random.Random(seed), Endpoint("127.0.0.1:1"), set()
    for now in range(100, 400, 4):  # in ticks of 1/64 s
        monkeypatch.setattr(time, "monotonic", lambda now=now: now / 64)
        began = now - generator.choice([1, 1, 2, 3, 6, 13])
        silent_ticks.update(range(began, now))
        assert endpoint.note_wait(began / 64) == (len(silent_ticks) >= 64)


@pytest.mark.parametrize("enter", [lambda shop: shop.watch().__enter__(), lambda shop: shop.get("a")])
def test_short_waits_add_up(enter, start_node, connect):
    silent, sound = start_node("silence"), start_node(answer("403 forbidden"))
    sound.config.endpoints += silent.config.endpoints
    shop = connect(sound.config)

    def call_until_silent():
        for _ in range(10):
            with suppress(kvorum.NotDoneError):
                enter(shop)

    give_up(call_until_silent, lambda: silent.requests, 0.5)
    if not shop._inner._state.cluster.endpoints[1].silent_until():  # on a busy machine, one wait may take a second
        give_up(call_until_silent, lambda: len(silent.requests) == 2, 0.5)
    asked = len(silent.requests)
    call_until_silent()
    assert len(silent.requests) == asked


def test_a_node_is_not_blamed_for_a_timeout_that_was_too_short(start_node):
    node = start_node(lambda: time.sleep(0.3) or answer("504 outcome-unknown"))
    node.config.timeout = 0.4
    with kvorum.Client(node.config) as client, pytest.raises(kvorum.NotDoneError):
        client.keyspace().get("a")
    endpoint = client._state.cluster.endpoints[0]
    assert not endpoint.avoided_until or endpoint.silent_until()  # on a busy machine, the wait may take a second


@pytest.fixture
def bad_port():
    """Returns a port that refuses connections, accepts them in silence, or never completes them."""

    def open_port(fault):
        listener = stack.enter_context(socket.socket())
        listener.bind(("127.0.0.1", 0))
        if fault != "refuses":
            listener.listen(0 if fault == "hangs" else 8)
        if fault == "hangs":
            stack.enter_context(socket.create_connection(listener.getsockname()))  # it fills the backlog
        return listener.getsockname()[1]

    with ExitStack() as stack:
        yield open_port


@pytest.mark.parametrize("connect", ["blocking", "asyncio"], indirect=True)
@pytest.mark.parametrize("scheme", ["http", "https"])
@pytest.mark.parametrize("fault", ["refuses", "is silent", "hangs"])
def test_a_name_fails_over_among_its_addresses(fault, scheme, bad_port, serve, connect, monkeypatch):
    ca, tls = trustme.CA(), ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    ca.issue_cert("kv.test").configure_cert(tls)
    node = serve(ScriptedNode(answer("ok put")), tls=tls if scheme == "https" else None)
    ports = [bad_port(fault), int(node.config.endpoints[0].rpartition(":")[2])]
    addresses = [(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("127.0.0.1", port)) for port in ports]
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: addresses)
    config = kvorum.Config(endpoints=[f"{scheme}://kv.test"], ca=ca.cert_pem.bytes().decode(), timeout=6)
    assert connect(config).put("a", "") == 7
    assert node.requests[0]["headers"]["Host"] == "kv.test"


def test_tls_checks_the_name(serve, connect):
    ca, tls = trustme.CA(), ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    ca.issue_cert("kv.test").configure_cert(tls)
    node = serve(ScriptedNode(answer("ok put")), tls=tls)
    config = kvorum.Config(endpoints=["https://" + node.config.endpoints[0]], ca=ca.cert_pem.bytes().decode())
    config.tls_name, config.timeout = "other.test", 1
    with pytest.raises(kvorum.NotDoneError):
        connect(config).put("a", "")
    assert not node.requests
    config.tls_name, config.timeout = "kv.test", 60
    assert connect(config).put("a", bytes(2**20)) == 7
