"""A web application that makes its clients when it is imported, and uses them at once, as many applications do.

GET /get/KEY returns the value, and GET /add/KEY the sum. GET /lock/KEY also adds 1, but by a read and a write under a
lock. Each answer begins with the id of the worker's process.
"""

import asyncio
import os
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import kvorum

CONFIG = replace(kvorum.Config.from_env(), timeout=60)

if os.environ["SHOP_INTERFACE"] == "wsgi":
    shop = kvorum.Client(CONFIG).keyspace()
    shop.put("servers/started", "")
else:
    async_shop = kvorum.AsyncClient(CONFIG).keyspace()
    with ThreadPoolExecutor(1) as thread:  # a worker may import this while its event loop runs
        thread.submit(asyncio.run, async_shop.put("servers/started", "")).result()


def wsgi(environ, start_response):
    _, action, key = environ["PATH_INFO"].split("/", 2)
    if action == "lock":
        with shop.lock(key + "/lock", ttl=120):
            result = int(shop.get(key).text) + 1
            shop.put(key, str(result))
    else:
        result = shop.get(key).text if action == "get" else shop.add(key)
    start_response("200 OK", [])
    return [f"{os.getpid()} {result}".encode()]


async def asgi(scope, _, send):
    if scope["type"] == "http":
        _, action, key = scope["path"].split("/", 2)
        if action == "lock":
            async with async_shop.lock(key + "/lock", ttl=120):
                result = int((await async_shop.get(key)).text) + 1
                await async_shop.put(key, str(result))
        else:
            result = (await async_shop.get(key)).text if action == "get" else await async_shop.add(key)
        await send({"type": "http.response.start", "status": 200})
        await send({"type": "http.response.body", "body": f"{os.getpid()} {result}".encode()})
