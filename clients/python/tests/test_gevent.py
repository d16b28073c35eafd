"""No call blocks the other greenlets, whichever modules gevent has patched."""

import subprocess
import sys
from itertools import combinations
from pathlib import Path

import pytest
from conftest import wait_until
from store import Store

MODULES = ["socket", "select", "thread", "time"]
UNPATCHED = [modules for count in range(len(MODULES)) for modules in combinations(MODULES, count)]


@pytest.mark.parametrize("unpatched", UNPATCHED, ids=lambda modules: " ".join(modules) or "none")
def test_other_greenlets_run_while_a_call_waits(unpatched, serve, tmp_path, plain_environment):
    def answer_after_a_pulse(request, apply):
        """A call that blocks all greenlets never gets its answer."""
        size = pulse.stat().st_size
        wait_until(lambda: pulse.stat().st_size > size + 1 or has_ended)
        if len({each["lines"][0]["op"] for each in store.requests if each["method"] == "POST"}) == 2:
            store.entries["enough"] = {"status": 200, "etag": '"1"', "value": ""}
        return "silence" if request["lines"][0]["key"] == "silent" else apply()

    store, pulse, has_ended = serve(Store()), tmp_path / "pulse", False
    store.intercept = answer_after_a_pulse
    pulse.touch()
    environment = plain_environment | {"KVORUM_ENDPOINTS": store.config.endpoints[0].replace("127.0.0.1", "localhost")}
    program = [sys.executable, Path(__file__).with_name("under_gevent.py"), pulse, *unpatched]
    try:
        subprocess.run(program, env=environment, check=True, timeout=50)
    finally:
        has_ended = True
