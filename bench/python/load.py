"""Drives Kvorum from one thread, through the Python client or bare httpx, and prints the figures as kvload does."""

import argparse
import itertools
import json
import os
import random
import time
from collections.abc import Callable
from pathlib import Path

import httpx

import kvorum


def sender(client: str, op: str, urls: list[str], value: bytes) -> Callable[[str], object]:
    if client == "httpx":
        http, bases, body = httpx.Client(trust_env=False), itertools.cycle(urls), value if op == "put" else None
        return lambda key: http.request(op, f"{next(bases)}/{key}", content=body).raise_for_status()
    config = kvorum.Config(endpoints=[url.partition("/kv/")[0] for url in urls])
    keys = kvorum.Client(config).keyspace(urls[0].partition("/kv/")[2])
    return keys.get if op == "get" else lambda key: keys.put(key, value)


def measure(send: Callable[[str], object], keys: int, duration: str) -> list[float]:
    latencies, end = [], time.monotonic() + float(duration.removesuffix("s"))
    while (start := time.monotonic()) < end:
        if not send(key := f"key{random.randrange(keys):08}"):
            raise KeyError(key)
        latencies.append(time.monotonic() - start)
    return sorted(latencies)


def cpu_seconds(pids: str) -> float:
    stats = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids.split()]
    return sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("-client", choices=["kvorum", "httpx"], default="kvorum")
    parser.add_argument("-op", choices=["put", "get"], default="put")
    parser.add_argument("-connections", choices=["1"])
    parser.add_argument("-warmup", default="3s")
    parser.add_argument("-duration", default="10s")
    parser.add_argument("-keys", type=int, default=10000)
    parser.add_argument("-value", type=int, default=100, help="its bytes")
    parser.add_argument("-pids", default="", help="of the nodes, for their processor time")
    parser.add_argument("urls", help="of a keyspace, with commas")
    args = parser.parse_args()

    send = sender(args.client, args.op, args.urls.split(","), b"x" * args.value)
    measure(send, args.keys, args.warmup)
    cpu_before = cpu_seconds(args.pids)
    latencies = measure(send, args.keys, args.duration)
    count, cpu = len(latencies), cpu_seconds(args.pids) - cpu_before
    figures = {"keys": count, "perSecond": count / sum(latencies), "cpuMicros": 1e6 * cpu / count}
    for name, quantile in {"p50Ms": 0.5, "p99Ms": 0.99, "maxMs": 1}.items():
        figures[name] = 1000 * latencies[int(quantile * (count - 1))]
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
