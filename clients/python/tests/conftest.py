import json
import threading
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import pytest
from anyio.from_thread import start_blocking_portal

import kvorum
from kvorum._runtime import Asyncio

TABLE = json.loads((Path(__file__).parents[2] / "cases.json").read_text())


def pytest_addoption(parser):
    parser.addoption("--record", action="store_true", help="add the new members of the public API to public-api.txt")


def answer(name):
    answers, (status, _, kind) = TABLE["answers"], name.partition(" ")
    if not status.isdecimal():
        return answers[name]
    return answers.get("STATUS " + kind, answers["STATUS TYPE"]).replace("STATUS", status).replace("TYPE", kind)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        node, body = self.server, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        text = node.answers[min(len(node.requests), len(node.answers) - 1)]
        node.requests.append(
            dict(parse_qsl(urlsplit(self.path).query), method=self.command, body=body, peer=self.client_address)
        )
        if callable(text):
            text = text()
        if text == "silence":
            self.rfile.read()
        else:
            self.wfile.write(text.encode())
            self.close_connection = "keep-alive" not in text

    do_PUT = do_POST = do_PATCH = do_DELETE = do_GET


@pytest.fixture
def start_node():
    """Starts a node that sends its answers in turn, and repeats the last."""
    nodes = []

    def start(*answers):
        nodes.append(node := ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        node.answers, node.requests = answers, []
        node.config = kvorum.Config(endpoints=[f"127.0.0.1:{node.server_port}"], timeout=60)
        threading.Thread(target=node.serve_forever, args=[0.01]).start()
        return node

    yield start
    for node in nodes:
        node.shutdown()
        node.server_close()


@pytest.fixture(params=["blocking", "asyncio"])
def connect(request, monkeypatch):
    """Opens a keyspace. For asyncio, each blocking call runs that of an AsyncClient on an event loop."""
    clients = []

    def open_keyspace(config, name="default"):
        clients.append(client := kvorum.Client(config))
        return client.keyspace(name)

    with ExitStack() as stack:
        if request.param == "asyncio":
            portal = stack.enter_context(start_blocking_portal())
            monkeypatch.setattr("kvorum._blocking.Threads", Asyncio)
            monkeypatch.setattr("kvorum._blocking.finish", lambda call: portal.call(lambda: call))
        yield open_keyspace
        for client in clients:
            client.close()
