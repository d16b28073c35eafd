"""Makes joined calls of threads and tasks, and compares what they were told with what the store has in the end.

A part of the tasks' calls is cancelled at random moments, and some clients have a short timeout.
"""

import asyncio
import random
import secrets
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack
from dataclasses import replace

import kvorum
from kvorum._threads import finish

CALLERS = 8  # for each client
DONE, NOT_DONE, UNKNOWN = "done", "not done", "unknown"


class History:
    def __init__(self, prefix):
        self.prefix = f"{prefix}{secrets.token_hex(4)}/"
        self.allowed = {}  # for each key that only one caller writes, the values that it may have in the end
        self.least_etags = {}  # for each register, the ETag of the last acknowledged write
        self.shared_adds = []  # the outcome and the sum of each add to one counter

    async def make_calls(self, invoke, rounds):
        register = f"{self.prefix}register/{secrets.token_hex(4)}"
        self.least_etags[register] = 0
        for number, _ in enumerate(rounds()):
            key = f"{self.prefix}own/{register[-8:]}/{number}"
            await random.choice([self.put_and_delete, self.add])(invoke, key)
            await self.write_and_read_registers(invoke, register)
            self.shared_adds.append(await outcome_of(invoke, "add", self.prefix + "shared"))

    async def put_and_delete(self, invoke, key):
        buffer = bytearray(key.encode())
        outcome, _ = await outcome_of(invoke, "put", key, buffer, if_absent=True)
        buffer[:] = bytes(len(buffer))  # the caller may reuse its buffer, even if the put goes on
        self.note(key, outcome, None, key)
        if outcome == DONE and random.random() < 0.5:
            outcome, has_existed = await outcome_of(invoke, "delete", key)
            assert has_existed or outcome != DONE, key
            self.note(key, outcome, key, None)

    async def add(self, invoke, key):
        amount = random.randrange(1, 1 << 60)
        outcome, total = await outcome_of(invoke, "add", key, amount)
        assert total == amount or outcome != DONE, key
        self.note(key, outcome, None, str(amount))

    async def write_and_read_registers(self, invoke, own):
        outcome, etag = await outcome_of(invoke, "put", own, own)
        if outcome == DONE:
            assert etag > self.least_etags[own], own
            self.least_etags[own] = etag
        key, least = random.choice(list(self.least_etags.items()))
        outcome, entry = await outcome_of(invoke, "get", key)
        if outcome == DONE and (entry or least):
            assert entry and entry.text == key and entry.etag >= least, (key, least, entry)

    def note(self, key, outcome, before, after):
        self.allowed[key] = {DONE: [after], NOT_DONE: [before], UNKNOWN: [before, after]}[outcome]

    def check(self, found):
        for key, values in self.allowed.items():
            assert found.get(key) in values, (key, found.get(key), values)
        outcomes = Counter(outcome for outcome, _ in self.shared_adds)
        assert len({total for outcome, total in self.shared_adds if outcome == DONE}) == outcomes[DONE] > 0
        assert 0 <= int(found[self.prefix + "shared"]) - outcomes[DONE] <= outcomes[UNKNOWN], outcomes
        print(f"Python: the joined adds to one counter have ended as {dict(outcomes)}")


async def outcome_of(invoke, method, key, *arguments, **options):
    try:
        return DONE, await invoke(method, key, *arguments, **options)
    except TimeoutError:
        return UNKNOWN, None
    except kvorum.KvorumError as error:
        assert error.key == key and not 400 <= error.status < 500, f"the error is not that of {key}: {error}"
        return UNKNOWN if isinstance(error, kvorum.OutcomeUnknownError) else NOT_DONE, None


def time_to_next_beat():
    """The callers pause so that the nodes get CPU, and go on together so that their calls are joined."""
    return -time.monotonic() % 0.2


def in_task(shop):
    async def invoke(method, *arguments, **options):
        await asyncio.sleep(time_to_next_beat())
        call = getattr(shop, method)(*arguments, **options)
        return await asyncio.wait_for(call, 10 ** random.uniform(-3, 0) if random.random() < 0.25 else None)

    return invoke


def in_thread(shop):
    async def invoke(method, *arguments, **options):
        time.sleep(time_to_next_beat())
        return getattr(shop, method)(*arguments, **options)

    return invoke


async def run(config, prefix, rounds):
    """Each caller goes on for as long as `rounds()` yields."""
    history, callers, threads = History(prefix), [], ThreadPoolExecutor(2 * CALLERS)
    async with AsyncExitStack() as stack:
        for own in [replace(config, timeout=random.uniform(0.2, 2)), config]:
            blocking = stack.enter_context(kvorum.Client(own)).keyspace()
            shop = (await stack.enter_async_context(kvorum.AsyncClient(own))).keyspace()
            for _ in range(CALLERS):
                thread = threads.submit(finish, history.make_calls(in_thread(blocking), rounds))
                callers += [asyncio.wrap_future(thread), history.make_calls(in_task(shop), rounds)]
        await asyncio.gather(*callers)
        history.check({entry.key: entry.text async for entry in shop.scan(history.prefix)})
