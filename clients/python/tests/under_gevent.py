"""The program of test_gevent.py: under_gevent.py PULSE_FILE [UNPATCHED_MODULE]...

One greenlet keeps adding to the file, while others make each kind of call that waits.
"""

import gc
import sys
import threading
from dataclasses import replace
from pathlib import Path

import gevent
import gevent.hub
import gevent.monkey

import kvorum

client = kvorum.Client(replace(kvorum.Config.from_env(), timeout=600))
gevent.monkey.patch_all(ssl=False, **dict.fromkeys(sys.argv[2:], False))
shop = client.keyspace()


def pulse():
    with Path(sys.argv[1]).open("ab", buffering=0) as file:
        while True:
            file.write(b".")
            gevent.sleep(0.002)


def count(key):
    """Ends when the node has seen enough joined calls."""
    expected = 1
    while not shop.get("enough"):
        assert shop.add(key) == expected
        expected += 1


def take_turn():
    with shop.lock("lock", ttl=600) as lock:
        assert not lock.wait_lost(0.01)
        shop.add("turns")


def count_in_thread():
    count("thread")
    counted.append(True)


gevent.spawn(pulse)
counted = []
if "thread" in sys.argv:
    threading.Thread(target=count_in_thread, daemon=True).start()
else:
    gevent.spawn(count_in_thread)
callers = [gevent.spawn(count, f"k{number}") for number in range(12)] + [gevent.spawn(take_turn) for _ in range(2)]
count("main")
gevent.joinall(callers, raise_error=True)
with gevent.Timeout(60):
    while not counted:
        gevent.sleep(0.01)

with gevent.Timeout(0.05, False):
    shop.get("silent")
    raise AssertionError("the time limit of gevent has not ended the call")
assert shop.get("turns").text == "2"
assert sum(isinstance(each, gevent.hub.Hub) for each in gc.get_objects()) == 1, "threads have left hubs behind"
