"""Makes the calls of the test that clients/neighbours/README.md describes: neighbours.py threads|asyncio"""

import asyncio
import inspect
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import cache, partial

import kvorum
from kvorum._threads import finish

KEYWORDS = {"ifAbsent": "if_absent", "ifExists": "if_exists", "ifMatch": "if_match"}
KEYWORDS |= {"idempotencyKey": "idempotency_key"}


def bind(shop, call):
    """Returns the method of the call with those of its arguments that the method takes."""
    method = getattr(shop, call["op"])
    arguments = {KEYWORDS.get(name, name): value for name, value in call.items()}
    arguments |= {name: int(call[name]) for name in ("by", "min", "max") if name in call}
    if "valueBytes" in call:
        arguments["value"] = b"x" * call["valueBytes"]
    return partial(method, **{name: arguments[name] for name in parameters_of(call["op"]) if name in arguments})


@cache
def parameters_of(op):
    return inspect.signature(getattr(kvorum.AsyncKeyspace, op)).parameters


async def outcome_of(op, result):
    try:
        result = await result
    except kvorum.OutcomeUnknownError:
        return "unknown"
    except kvorum.NotDoneError as error:
        return "not done: " + error.type
    except TimeoutError:
        return "given up"
    if result is None or result is False:
        return "missing"
    if op == "get":
        return f"ok {result.text[:20]}"
    return f"ok {result}" if op == "add" else "ok"


def time_limit(call):
    """A call of this client has no timeout of its own, so the application limits its time from outside."""
    return call.get("timeout", call.get("cancelAfter"))


class Tasks:
    client = kvorum.AsyncClient
    sleep = staticmethod(asyncio.sleep)

    def start(self, caller):
        return asyncio.create_task(caller)

    async def invoke(self, method, seconds):
        return await (method() if seconds is None else asyncio.wait_for(method(), seconds))


class Threads:
    """Each caller has a thread, in which its coroutine blocks."""

    client = kvorum.Client

    def __init__(self):
        self._pool = ThreadPoolExecutor(64)

    def start(self, caller):
        return asyncio.wrap_future(self._pool.submit(finish, caller))

    async def sleep(self, seconds):
        time.sleep(seconds)

    async def invoke(self, method, seconds):
        """Only the main thread gets signals. So a profiler raises the exception of a time limit in their place."""

        def interrupt(frame, event, _):
            if event == "c_return" and frame.f_globals["__name__"] != __name__ and time.monotonic() >= deadline:
                raise TimeoutError

        if seconds is None:
            return method()
        deadline = time.monotonic() + seconds
        try:
            sys.setprofile(interrupt)
            return method()
        finally:
            sys.setprofile(None)


async def run_plan(callers, shop, plan):
    async def make(calls):
        results = []
        for call in calls:
            if is_over:
                break
            if "pause" in call:
                await callers.sleep(call["pause"])
            method, began = bind(shop, call), time.monotonic()
            outcome = await outcome_of(call["op"], callers.invoke(method, time_limit(call)))
            results.append({"outcome": outcome, "seconds": time.monotonic() - began})
        return results

    is_over = False
    healthy = [callers.start(make(calls)) for calls in plan["healthy"]]
    troubled = await asyncio.gather(*[callers.start(make(calls)) for calls in plan["troubled"]])
    is_over = True
    return {"healthy": await asyncio.gather(*healthy), "troubled": troubled}


async def main(callers):
    @cache
    def keyspace(name, joins):
        return callers.client(replace(kvorum.Config.from_env(), join_calls=joins)).keyspace(name)

    while line := await asyncio.to_thread(sys.stdin.readline):
        plan = json.loads(line)
        print(json.dumps(await run_plan(callers, keyspace(plan["keyspace"], plan["joins"]), plan)), flush=True)


asyncio.run(main({"threads": Threads, "asyncio": Tasks}[sys.argv[1]]()))
