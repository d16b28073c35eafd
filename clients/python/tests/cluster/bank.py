"""Runs a bank, a counter and joined_load.py while `.ci/clients faults` disturbs the nodes. All must be exact."""

import asyncio
import os
import random
from collections import Counter
from dataclasses import replace
from functools import partial

import joined_load

import kvorum

CONFIG = replace(kvorum.Config.from_env(), timeout=60)
ACCOUNTS = [f"python/account/{i}" for i in range(8)]
COUNTER = "python/counter"
JOINED = [f"python/joined/{i}" for i in range(32)]


def rounds():
    while not os.path.exists(os.environ["STOP_FILE"]):
        yield dict(zip(random.sample(ACCOUNTS, 2), [-3, 3], strict=True))


def thread(shop):
    def move(amounts, tx):
        for key, by in amounts.items():
            tx.put(key, str(int(tx.get(key) or 0) + by))

    acknowledged = Counter()
    for amounts in rounds():
        shop.transact(partial(move, amounts))
        shop.add(COUNTER)
        acknowledged.update(amounts | {COUNTER: 1})
    return acknowledged


async def task(shop):
    acknowledged = Counter()
    for amounts in rounds():
        await shop.atomic(kvorum.Add(key, by) for key, by in amounts.items())
        await shop.batch([kvorum.Add(COUNTER), kvorum.Add("python/twin")])
        acknowledged.update(amounts | {COUNTER: 1, "python/twin": 1})
        assert sum(int(entry.value) for entry in await shop.atomic(map(kvorum.Get, ACCOUNTS)) if entry) == 0
    return acknowledged


async def joined_adds(shop):
    acknowledged = Counter()
    for _ in rounds():
        sums = await asyncio.gather(*map(shop.add, JOINED))
        acknowledged.update(JOINED)
        assert sums == [acknowledged[key] for key in JOINED]
    return acknowledged


async def count_changes(events):
    count = 0
    while (event := await anext(events)).type == "put":
        count += int(event.value) == count + 1  # it stays before a gap
    return count


async def main(blocking):
    async with kvorum.AsyncClient(CONFIG) as client, client.keyspace().watch(COUNTER, all_changes=True) as events:
        shop, watched, expected = client.keyspace(), asyncio.create_task(count_changes(events)), Counter()
        load = asyncio.create_task(joined_load.run(CONFIG, "python-joined/", rounds))
        threads = [asyncio.to_thread(thread, blocking) for _ in range(2)]
        for acknowledged in await asyncio.gather(task(shop), task(shop), joined_adds(shop), *threads):
            expected.update(acknowledged)
        assert {entry.key: int(entry.value) async for entry in shop.scan("python/")} == dict(expected)
        await shop.delete(COUNTER)
        assert await watched == expected[COUNTER]
        await load


with kvorum.Client(CONFIG) as client:
    asyncio.run(main(client.keyspace()))
