"""Drives Kvorum through the Python client or bare httpx, and prints the figures as kvload does."""

import argparse
import asyncio
import itertools
import json
import os
import random
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import kvorum

Send = Callable[[str], object]


@dataclass(frozen=True)
class Load:
    op: str
    callers: int
    keys: int
    value: bytes
    urls: list[str]

    def keyspace(self) -> str:
        return self.urls[0].partition("/kv/")[2]

    def config(self) -> kvorum.Config:
        return kvorum.Config(endpoints=[url.partition("/kv/")[0] for url in self.urls])

    def random_key(self) -> str:
        return f"key{random.randrange(self.keys):08}"


Run = Callable[[float], list[float]]
"""Sends calls until a time of the monotonic clock, and returns their latencies."""


def with_httpx(load: Load, stack: ExitStack) -> Run:
    import httpx  # only this baseline needs it

    http = stack.enter_context(httpx.Client(trust_env=False))
    bases = itertools.cycle(load.urls)
    body = load.value if load.op == "put" else None
    return in_threads(load, lambda key: http.request(load.op, f"{next(bases)}/{key}", content=body).raise_for_status())


def with_blocking_client(load: Load, stack: ExitStack) -> Run:
    keys = stack.enter_context(kvorum.Client(load.config())).keyspace(load.keyspace())
    return in_threads(load, keys.get if load.op == "get" else lambda key: keys.put(key, load.value))


def in_threads(load: Load, send: Send) -> Run:
    def call_until(end: float) -> list[float]:
        latencies = []
        while (start := time.monotonic()) < end:
            if not send(key := load.random_key()):
                raise KeyError(key)
            latencies.append(time.monotonic() - start)
        return latencies

    def run(end: float) -> list[float]:
        with ThreadPoolExecutor(load.callers) as threads:
            return list(itertools.chain(*threads.map(call_until, [end] * load.callers)))

    return run


def with_async_client(load: Load, stack: ExitStack) -> Run:
    loop = asyncio.new_event_loop()
    client = kvorum.AsyncClient(load.config())
    stack.callback(loop.close)
    stack.callback(lambda: loop.run_until_complete(client.aclose()))
    keys = client.keyspace(load.keyspace())

    def send(key: str) -> Awaitable[object]:
        return keys.get(key) if load.op == "get" else keys.put(key, load.value)

    async def call_until(end: float) -> list[float]:
        latencies = []
        while (start := time.monotonic()) < end:
            if not await send(key := load.random_key()):
                raise KeyError(key)
            latencies.append(time.monotonic() - start)
        return latencies

    async def run(end: float) -> list[float]:
        return list(itertools.chain(*await asyncio.gather(*(call_until(end) for _ in range(load.callers)))))

    return lambda end: loop.run_until_complete(run(end))


CLIENTS = {"kvorum": with_blocking_client, "asyncio": with_async_client, "httpx": with_httpx}


def seconds(duration: str) -> float:
    return float(duration.removesuffix("s"))


def cpu_seconds(pids: str) -> float:
    stats = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids.split()]
    return sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("-client", choices=CLIENTS, default="kvorum")
    parser.add_argument("-op", choices=["put", "get"], default="put")
    parser.add_argument("-connections", type=int, default=1, help="the callers: threads, or tasks of asyncio")
    parser.add_argument("-warmup", type=seconds, default="3s")
    parser.add_argument("-duration", type=seconds, default="10s")
    parser.add_argument("-keys", type=int, default=10000)
    parser.add_argument("-value", type=int, default=100, help="its bytes")
    parser.add_argument("-pids", default="", help="of the nodes, for their processor time")
    parser.add_argument("urls", help="of a keyspace, with commas")
    args = parser.parse_args()

    load = Load(args.op, args.connections, args.keys, b"x" * args.value, args.urls.split(","))
    with ExitStack() as stack:
        run = CLIENTS[args.client](load, stack)
        run(time.monotonic() + args.warmup)
        cpu_before, began = cpu_seconds(args.pids), time.monotonic()
        latencies = run(began + args.duration)
        cpu, elapsed = cpu_seconds(args.pids) - cpu_before, time.monotonic() - began
    latencies.sort()
    count = len(latencies)
    figures = {"keys": count, "perSecond": count / elapsed, "cpuMicros": 1e6 * cpu / count}
    for name, quantile in {"p50Ms": 0.5, "p99Ms": 0.99, "maxMs": 1}.items():
        figures[name] = 1000 * latencies[int(quantile * (count - 1))]
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
