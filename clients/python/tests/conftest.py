import json
import os
import queue
import signal
import threading
import time
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import pytest
from anyio.from_thread import start_blocking_portal

import kvorum
from kvorum._event_loops import running_event_loop

TABLE = json.loads((Path(__file__).parents[2] / "cases.json").read_text())


def pytest_addoption(parser):
    parser.addoption("--record", action="store_true", help="add the new members of the public API to public-api.txt")


def answer(name):
    answers, (status, _, kind) = TABLE["answers"], name.partition(" ")
    if not status.isdecimal():
        return answers[name]
    return answers.get("STATUS " + kind, answers["STATUS TYPE"]).replace("STATUS", status).replace("TYPE", kind)


def kept(text):
    """Turns an answer into one that keeps its connection."""
    head, _, body = text.partition("\r\n\r\n")
    return head.replace("close", f"keep-alive\r\nContent-Length: {len(body.encode())}") + "\r\n\r\n" + body


def lines(*results):
    rows = [{"status": int(result[:3]), "type": "urn:kvorum:problem:" + result[4:]} for result in results]
    return answer("no lines") + "".join(json.dumps(row) + "\n" for row in [*rows, {"failed": 0}])


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.002)


@contextmanager
def handling(number, handler):
    former = signal.signal(number, handler)
    try:
        yield
    finally:
        signal.signal(number, former)


class GivenUp(Exception):
    pass


def give_up(call, when, seconds_later=0):
    """Makes a call, and ends it by a signal so many seconds after `when` holds. That cancels an async call."""

    def interrupt(*_):
        raise GivenUp

    def send_signal():
        wait_until(when)
        time.sleep(seconds_later)
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

    with handling(signal.SIGUSR1, interrupt), pytest.raises(GivenUp):
        threading.Thread(target=send_signal).start()
        call()


class Handler(BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def do_GET(self):
        size = int(self.headers.get("Content-Length", 0))
        if len(body := self.rfile.read(size)) < size:
            return
        url = urlsplit(self.path)
        request = dict(parse_qsl(url.query), method=self.command, path=url.path, headers=self.headers, body=body)
        text = self.server.node.respond(request | {"peer": self.client_address, "server": self.server.server_address})
        if text == "silence":
            self.rfile.read()
        else:
            self.wfile.write(text.encode())
            self.close_connection = "keep-alive" not in text

    do_HEAD = do_PUT = do_POST = do_PATCH = do_DELETE = do_GET

    def handle(self):
        with suppress(OSError):  # the client has given up
            super().handle()


class Server(ThreadingHTTPServer):
    request_queue_size = 256


class ScriptedNode:
    """Sends its answers in turn, and repeats the last."""

    def __init__(self, *answers):
        self.answers, self.requests = answers, []

    def respond(self, request):
        text = self.answers[min(len(self.requests), len(self.answers) - 1)]
        self.requests.append(request | {"time": time.monotonic()})
        return text() if callable(text) else text


@pytest.fixture
def serve():
    """Lets a node listen on so many ports, and gives it a `config` with these endpoints."""
    servers = []

    def start(node, endpoints=1, tls=None):
        own = [Server(("127.0.0.1", 0), Handler) for _ in range(endpoints)]
        servers.extend(own)
        for server in own:
            server.node = node
            if tls:
                server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
            threading.Thread(target=server.serve_forever, args=[0.01]).start()
        node.config = kvorum.Config(endpoints=[f"127.0.0.1:{server.server_port}" for server in own], timeout=60)
        return node

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


@pytest.fixture
def start_node(serve):
    return lambda *answers, endpoints=1: serve(ScriptedNode(*answers), endpoints)


@pytest.fixture(params=["blocking", "asyncio", "trio"])
def connect(request, monkeypatch):
    """Opens a keyspace. Unless it is blocking, each call runs that of an AsyncClient on an event loop."""
    clients = []

    def open_keyspace(config, name="default"):
        clients.append(client := kvorum.Client(config))
        return client.keyspace(name)

    with ExitStack() as stack:
        if request.param != "blocking":
            portal = stack.enter_context(start_blocking_portal(request.param))
            monkeypatch.setattr("kvorum._blocking.blocking_runtime", running_event_loop)
            monkeypatch.setattr("kvorum._blocking.finish", partial(finish_in, portal))
        yield open_keyspace
        for client in clients:
            client.close()


def finish_in(portal, coroutine):
    """The signal of `give_up` cancels the task. It is held back until the task is known."""
    ended = queue.SimpleQueue()

    async def run():
        try:
            return await coroutine
        finally:
            ended.put(None)

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    task = portal.start_task_soon(run)
    try:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1])
        ended.get()
    except GivenUp:
        task.cancel()
        ended.get()
        raise
    return task.result()


@pytest.fixture
def plain_environment():
    """For programs that talk to a fake node, without the token and the CA of a real cluster."""
    return {name: value for name, value in os.environ.items() if not name.startswith("KVORUM_")}
