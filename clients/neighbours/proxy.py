"""A proxy before one node, which loses answers by the keys of their requests, and notes what clients have joined."""

import base64
import http.client
import json
import ssl
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# Keys of healthy callers have one of these parts. The first answer to each operation on a key with LOSSY is lost.
HEALTHY, LOSSY = "/healthy/", "/healthy/lossy/"

# With this delay the clients nearly always have a request under way, so they join their next calls.
DELAY_SECONDS = 0.02

_HOP_HEADERS = {"connection", "content-length", "host", "keep-alive", "transfer-encoding"}


class Node:
    """The client port of a node, with the credentials of one user."""

    def __init__(self, url, ca_pem, token):
        self._port = urllib.parse.urlsplit(url).port
        self._tls = ssl.create_default_context(cadata=ca_pem)
        self._token = token

    def connect(self):
        return http.client.HTTPSConnection("localhost", self._port, context=self._tls, timeout=90)

    def exchange(self, connection, method, target, body=b"", headers=()):
        connection.request(method, target, body or None, {**dict(headers), "Authorization": f"Bearer {self._token}"})
        response = connection.getresponse()
        return response, response.read()

    def ask(self, method, target, body=b""):
        connection = self.connect()
        try:
            return self.exchange(connection, method, target, body)[1].decode(errors="replace")
        finally:
            connection.close()


class Proxy(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, node):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.node = node
        self._mutex = threading.Lock()
        self.forget()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def forget(self):
        with self._mutex:
            self._lost = set()
            self.batches = self.shared_batches = 0
            self.unsafe_repeats = []

    @property
    def lost_answers(self):
        return len(self._lost)

    def note(self, operations, has_writer, is_batch):
        healthy = sum(HEALTHY in key for _, key in operations)
        with self._mutex:
            self.batches += is_batch
            self.shared_batches += 0 < healthy < len(operations)
            if not has_writer:
                self.unsafe_repeats += [each for each in operations if each in self._lost and each[0] != "get"]

    def loses(self, operations, answer):
        """A repeat always gets its answer, and so does the request by which a client learns that it needs no writer."""
        lossy = {each for each in operations if LOSSY in each[1]}
        with self._mutex:
            if not lossy or lossy & self._lost or answer.startswith(b'{"type":"urn:kvorum:problem:needs-raft"'):
                return False
            self._lost |= lossy
            return True

    def handle_error(self, request, client_address):
        """Callers that give up close their connections at any moment."""
        try:
            raise
        except ConnectionError, ssl.SSLError, http.client.HTTPException:
            pass
        except Exception:
            super().handle_error(request, client_address)


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        self.upstream = self.server.node.connect()
        try:
            super().handle()
        finally:
            self.upstream.close()

    def forward(self):
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionAbortedError
        operations = _operations(self.command, self.path, body)
        self.server.note(operations, "writer=" in self.path, self.command == "POST")
        headers = [each for each in self.headers.items() if each[0].lower() not in _HOP_HEADERS]
        response, answer = self.server.node.exchange(self.upstream, self.command, self.path, body, headers)
        time.sleep(DELAY_SECONDS)
        if self.server.loses(operations, answer):
            self.close_connection = True
            return
        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in _HOP_HEADERS:
                self.send_header(name, value)
        if response.status != 204:
            self.send_header("Content-Length", len(answer))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_HEAD = do_PUT = do_POST = do_PATCH = do_DELETE = forward


def _operations(method, target, body):
    """The name and the key of each operation in a request."""
    if method == "POST":
        lines = [json.loads(line) for line in body.splitlines()]
        return [(line.get("op", "put"), line["key"] if "key" in line else _text(line["key64"])) for line in lines]
    url = urllib.parse.urlsplit(target)
    query = dict(urllib.parse.parse_qsl(url.query))
    key = _text(query["key64"]) if "key64" in query else urllib.parse.unquote("/".join(url.path.split("/")[3:]))
    return [(("add" if "add" in query else "touch") if method == "PATCH" else method.lower(), key)]


def _text(base64url):
    return base64.urlsafe_b64decode(base64url + "==").decode()
