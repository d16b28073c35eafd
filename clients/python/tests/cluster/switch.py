"""An application that runs across a planned switch. `.ci/switch --help` says what it checks."""

import asyncio
import os

import kvorum

COUNTER = "python/counter"
LOCK = "python/lock"


async def add_until_stopped(orders):
    adds = 0
    while not os.path.exists(os.environ["STOP_FILE"]):
        await orders.add(COUNTER)
        await orders.atomic([kvorum.Add(COUNTER), kvorum.Add("python/twin")])
        adds += 2
        await asyncio.sleep(0.05)
    return adds


async def count_lists(events):
    """Ends when the counter is deleted."""
    lists = 0
    while (event := await anext(events)).type != "delete":
        lists += event.type == "listed"
    return lists


async def meets_history_gone(events):
    try:
        async for _ in events:
            pass
    except kvorum.HistoryGoneError:
        return True


async def next_token(orders):
    async with orders.lock(LOCK, ttl=15) as lock:
        return lock.etag


async def list_keys(orders):
    return [entry async for entry in orders.scan("python/")]


async def main():
    config = kvorum.Config.from_env()
    async with kvorum.AsyncClient(config) as client, kvorum.AsyncClient(config) as idle_client:
        orders, idle = client.keyspace("orders"), idle_client.keyspace("orders")
        await asyncio.gather(*(list_keys(idle) for _ in range(32)))
        async with orders.watch(COUNTER, since="start") as from_start, orders.watch(COUNTER) as from_now:
            lists = asyncio.create_task(count_lists(from_start))
            is_gone = asyncio.create_task(meets_history_gone(from_now))
            async with orders.lock(LOCK, ttl=15) as lock:
                waiter = asyncio.create_task(next_token(orders))
                adds = sum(await asyncio.gather(*(add_until_stopped(orders) for _ in range(4))))
                await orders.atomic([lock.check(), kvorum.Add("python/twin")])
                assert not waiter.done()
            assert int(await waiter) > int(lock.etag)
            assert await idle.add(COUNTER) == adds + 1
            assert await is_gone
            await orders.delete(COUNTER)
            assert await lists == 2


asyncio.run(main())
