"""Knows the shards of a keyspace, and the endpoints that lead them. Outdated routes cost only a hop."""

import bisect
import math
import struct
import time
from dataclasses import dataclass
from functools import partial

from ._answer import Answer
from ._call import Call
from ._config import log
from ._endpoint import Endpoint
from ._failure import Failure
from ._runtime import Signal
from ._sender import Sender

_REFRESH_INTERVAL = 5
_CALLS_PER_REFRESH = 16  # a few concurrent calls are not worth a request to each endpoint
_QUESTION_TIME = 1
_MASK = 0xFFFFFFFF


@dataclass(frozen=True)
class Shard:
    id: int
    hash_from: int
    leader: Endpoint | None


class Routes:
    def __init__(self, sender: Sender, keyspace: str) -> None:
        self._sender = sender
        self._keyspace = keyspace
        self._shards: list[Shard] = []  # in the order of their hashes
        self._calls = 0
        self._refreshed_at = -math.inf
        self._has_asked = False
        self._waiters: set[Signal] = set()

    def shard_of(self, key: bytes) -> Shard | None:
        """Returns None until the routes are known, and in a leaderless keyspace. It never waits for them.

        Raises `RuntimeError` if no thread can start.
        """
        self._calls += 1
        if self._calls >= _CALLS_PER_REFRESH and time.monotonic() - self._refreshed_at >= _REFRESH_INTERVAL:
            self._calls = 0
            self._refreshed_at = time.monotonic()
            self._sender.runtime.start(self._refresh)
        if not (shards := self._shards):
            return None
        return shards[bisect.bisect(shards, partition_hash(key), key=lambda shard: shard.hash_from) - 1]

    async def wait_for_first_answer(self, seconds: float) -> None:
        """Returns at once unless the first question about the routes is under way."""
        answered = self._sender.runtime.signal()
        try:
            self._waiters.add(answered)
            if not self._has_asked and self._refreshed_at > -math.inf:
                await self._sender.sleep(seconds, answered)
        finally:
            self._waiters.discard(answered)

    async def _refresh(self) -> None:
        try:
            await self._ask_endpoints()
        finally:
            self._has_asked = True
            for answered in self._waiters.copy():
                answered.set()

    async def _ask_endpoints(self) -> None:
        """Routes name no address, so each endpoint is asked which shards it leads."""
        leaders: dict[int, Endpoint | None] = {}
        shards = None
        for endpoint in self._sender.cluster.endpoints:
            if endpoint.avoided_until > time.monotonic() or self._sender.pool.is_closed:
                continue
            call = Call("GET", self._keyspace, query={"routes": "true"}, deadline=time.monotonic() + _QUESTION_TIME)
            try:
                shards = await self._sender.attempt(call, endpoint, partial(_read, endpoint))
            except Failure as failure:  # calls work without routes, and report the same obstacle
                log.debug("the routes of the keyspace %s are unknown: %s", self._keyspace, failure)
                continue
            leaders |= {shard.id: shard.leader for shard in shards if shard.leader}
        if shards is not None:
            self._shards = [Shard(shard.id, shard.hash_from, leaders.get(shard.id)) for shard in shards]


def _read(endpoint: Endpoint, answer: Answer) -> list[Shard]:
    head, *rows = answer.rows(2)
    if head["mode"] != "raft":
        return []
    shards = [
        Shard(int(row["shard"]), int(row["hashFrom"]), endpoint if row.get("leader") == head["node"] else None)
        for row in rows
    ]
    return sorted(shards, key=lambda shard: shard.hash_from)


def partition_hash(key: bytes) -> int:
    """Returns MurmurHash3 x86-32 of the text between the first braces of the key, or else of the whole key."""
    tag, brace, _ = key.partition(b"{")[2].partition(b"}")
    data = tag if tag and brace else key
    whole_bytes = len(data) & ~3
    state = 0
    for block in struct.unpack_from(f"<{whole_bytes // 4}I", data):
        state = (_rotate(state ^ _scramble(block), 13) * 5 + 0xE6546B64) & _MASK
    state ^= _scramble(int.from_bytes(data[whole_bytes:], "little")) ^ len(data)
    state = (state ^ state >> 16) * 0x85EBCA6B & _MASK
    state = (state ^ state >> 13) * 0xC2B2AE35 & _MASK
    return state ^ state >> 16


def _scramble(block: int) -> int:
    return _rotate(block * 0xCC9E2D51 & _MASK, 15) * 0x1B873593 & _MASK


def _rotate(word: int, bits: int) -> int:
    return (word << bits | word >> (32 - bits)) & _MASK
