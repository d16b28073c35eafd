"""A stand-in for a node that keeps keys, for the tests whose requests come in no fixed order."""

import json
import threading
from collections import Counter

from conftest import answer, kept

METHODS = {"GET": "get", "PUT": "put", "DELETE": "delete"}


class Store:
    """Applies each write of a writer once. `intercept` may return another answer, before or after it is applied."""

    def __init__(self):
        self.entries, self.requests, self.applied = {}, [], Counter()
        self.route_requests = []
        self.mode = "raft"
        self.intercept = lambda request, apply: apply()
        self._results, self._etag, self._mutex = {}, 0, threading.Lock()

    def respond(self, request):
        if "routes" in request:
            self.route_requests.append(request)
            shards = [{"shard": n, "hashFrom": n << 31, "hashTo": (n + 1) << 31, "leader": "1"} for n in range(2)]
            return rows_answer([{"node": "1", "mode": self.mode}, *shards])
        request["lines"] = lines_of(request)
        self.requests.append(request)
        return self.intercept(request, lambda: self._apply(request))

    def _apply(self, request):
        with self._mutex:
            if "atomic" in request and not all(map(self._holds, request["lines"])):
                rows = [problem(424, "not-done") if self._holds(line) else FAILED for line in request["lines"]]
                return rows_answer([*rows, {"failed": 1}]).replace("200", "412", 1)
            rows = [self._apply_once(request.get("writer"), line) for line in request["lines"]]
        return rows_answer([*rows, {"failed": 0}]) if request["method"] == "POST" else single_answer(rows[0])

    def _apply_once(self, writer, line):
        if not writer or (writer, line["key"]) not in self._results:
            self._results[writer, line["key"]] = self._apply_line(line)
        return self._results[writer, line["key"]]

    def _holds(self, line):
        etag = self.entries.get(line["key"], {}).get("etag")
        return line.get("ifMatch") in (None, etag, etag and "*") and not (line.get("ifNoneMatch") and etag)

    def _apply_line(self, line):
        key, kind = line["key"], line["op"]
        if not self._holds(line):
            return FAILED
        if kind in ("put", "add"):
            value = line["value"] if kind == "put" else int(self.entries.get(key, {}).get("value", 0)) + int(line["by"])
            self._etag += 1
            self.applied[key] += 1
            self.entries[key] = {"status": 200, "etag": f'"{self._etag}"', "value": str(value)}
        if key not in self.entries:
            return {"status": 200} if kind == "check" else problem(404, "key-not-found")
        if kind == "delete":
            return self.entries.pop(key) | {"status": 204, "value": ""}
        return self.entries[key] | ({} if kind in ("get", "add") else {"value": ""})


def problem(status, name):
    return {"status": status, "type": "urn:kvorum:problem:" + name, "title": "T"}


FAILED = problem(412, "precondition-failed")


def lines_of(request):
    if request["method"] == "POST":
        return [json.loads(line) for line in request["body"].splitlines()]
    return [
        {
            "op": METHODS.get(request["method"], "add" if "add" in request else "touch"),
            "key": request["path"].removeprefix("/kv/default/"),
            "value": request["body"].decode(),
            "by": request.get("add"),
            "ifMatch": request["headers"]["If-Match"],
            "ifNoneMatch": request["headers"]["If-None-Match"],
        }
    ]


def rows_answer(rows):
    return kept(answer("no lines") + "".join(json.dumps(row) + "\n" for row in rows))


def single_answer(row):
    head = f"HTTP/1.1 {row['status']} X\r\nConnection: close\r\nContent-Type: application/octet-stream"
    if row["status"] >= 400:
        return kept(f"{head}\r\n\r\n{json.dumps(row)}")
    return kept(f"{head}\r\nETag: {row['etag']}\r\n\r\n{row['value']}")
