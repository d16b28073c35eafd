"""lost_answer.py FILE PORT, for .ci/openapi: the client `keys` that FILE makes sends a write once, though its answer is lost.

A relay on PORT passes requests on to the node, and drops the first answer for each method.
"""

import os
import runpy
import ssl
import sys
import threading
from http.client import HTTPSConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import urlsplit

from openapi_client import ApiException
from urllib3.exceptions import HTTPError

file, port = sys.argv[1], int(sys.argv[2])
node = urlsplit(os.environ["KVORUM_URL"]).netloc
trust = ssl.create_default_context(cafile=os.environ["KVORUM_CA"])
statuses = {"PUT": [], "DELETE": []}


class Relay(BaseHTTPRequestHandler):
    def relay(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection = HTTPSConnection(node, context=trust, timeout=30)
        connection.request(self.command, self.path, body, {name: value for name, value in self.headers.items() if name != "Host"})
        status = connection.getresponse().status
        connection.close()
        statuses[self.command].append(status)
        if len(statuses[self.command]) > 1:
            self.send_response_only(status)
            self.end_headers()

    do_PUT = do_DELETE = relay


threading.Thread(target=HTTPServer(("127.0.0.1", port), Relay).serve_forever, daemon=True).start()
os.environ["KVORUM_URL"] = f"http://127.0.0.1:{port}"
keys = runpy.run_path(file)["keys"]


def outcome(write, **options):
    try:
        write("default", "generator/claim", **options)
        return "done"
    except ApiException as answer:
        return answer.status
    except HTTPError:
        return "broken"


outcomes = [outcome(keys.put_key, body=b"mine", if_none_match="*"), outcome(keys.delete_key)]
if (outcomes, statuses) != (["broken", "broken"], {"PUT": [201], "DELETE": [204]}):
    sys.exit(f"lost_answer.py: the node answered {statuses}, and the caller saw {outcomes}")
