"""Runs shop.py under real servers. It needs the cluster of `.ci/clients servers`."""

import os
import secrets
import signal
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import replace
from http.client import HTTPConnection
from pathlib import Path

import pytest

import kvorum

WORKERS = 3
UWSGI = f"uwsgi --master --die-on-term --need-app --processes {WORKERS} --http-socket fd://{{fd}} --module shop:wsgi"
UWSGI += f" --disable-logging --virtualenv {sys.prefix}"
GUNICORN = f"gunicorn --workers {WORKERS} --timeout 120 --bind fd://{{fd}} --no-control-socket"
GUNICORN_WORKERS = {
    "sync": "shop:wsgi",
    "gthread": "--worker-class gthread --threads 8 shop:wsgi",
    "gevent": "--worker-class gevent shop:wsgi",
    "uvicorn": "--worker-class uvicorn_worker.UvicornWorker shop:asgi",
}
SERVERS = {
    "uwsgi preloaded": UWSGI,
    "uwsgi": f"{UWSGI} --lazy-apps",
    **{f"gunicorn {name} preloaded": f"{GUNICORN} --preload {options}" for name, options in GUNICORN_WORKERS.items()},
    **{f"gunicorn {name}": f"{GUNICORN} {options}" for name, options in GUNICORN_WORKERS.items()},
}


@contextmanager
def running(command):
    """Yields the port of the server, which inherits a socket that listens already."""
    environment = os.environ | {"SHOP_INTERFACE": "asgi" if "asgi" in command else "wsgi"}
    with socket.create_server(("127.0.0.1", 0)) as listener:
        arguments = command.format(fd=listener.fileno()).split()
        server = subprocess.Popen(arguments, cwd=Path(__file__).parent, env=environment, pass_fds=[listener.fileno()])
        port = listener.getsockname()[1]
    try:
        yield port
    finally:
        server.send_signal(signal.SIGTERM)
        server.wait()


@pytest.mark.parametrize("server", SERVERS)
def test_each_get_has_its_own_value_and_each_add_counts_once(server):
    def ask(action, key):
        with closing(HTTPConnection("127.0.0.1", port, timeout=120)) as connection:
            connection.request("GET", f"/{action}/{prefix}{key}")
            response = connection.getresponse()
            assert response.status == 200
            worker, _, result = response.read().decode().partition(" ")
        workers.add(worker)
        return result

    def visit(user):
        assert ask("get", user) == f"value of {user}"
        return int(ask("add", "visits"))

    prefix, users, workers, sums = f"servers/{secrets.token_hex()}/", range(200), set(), []
    with kvorum.Client(replace(kvorum.Config.from_env(), timeout=60)) as client:
        client.keyspace().batch(kvorum.Put(f"{prefix}{user}", f"value of {user}") for user in users)
        with running(SERVERS[server]) as port, ThreadPoolExecutor(24) as threads:
            deadline = time.monotonic() + 120
            while len(workers) < 2:
                assert time.monotonic() < deadline, "only one worker takes requests"
                sums += threads.map(visit, users)
            sums += threads.map(lambda _: int(ask("lock", "visits")), range(8))
        assert sorted(sums) == list(range(1, len(sums) + 1))
        assert client.keyspace().get(prefix + "visits").text == str(len(sums))
