"""The tests of this folder need the cluster of .ci/clients."""

import asyncio
import math
import secrets
import threading
import time
import zlib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta

import pytest
import trustme

import kvorum
from kvorum import Add, Put

CONFIG = replace(kvorum.Config.from_env(), timeout=60)


@pytest.fixture
def shop(connect):
    return connect(CONFIG)


@pytest.fixture
def key():
    return secrets.token_hex() + "/"


def test_keys_and_values_may_have_any_byte(shop, key):
    ends = [b"/../b", b"//", "naïve\u2028".encode(), *(bytes([byte]) for byte in range(256))]
    keys = {key.encode() + end for end in ends}
    with shop.watch(key) as events:
        shop.batch(Put(each, each) for each in keys)
        assert [shop.get(entry.key).value for entry in shop.scan(key)] == sorted(keys)
        while keys:
            keys.discard(next(events).value)


def test_conditions_ttls_and_counters(shop, key):
    with pytest.raises(kvorum.ConditionFailedError):
        shop.put(key, "", if_exists=True)
    etag = shop.put(key, "1", if_absent=True, ttl=timedelta(hours=1))
    assert 3000 < shop.get(key).ttl <= 3600
    assert shop.touch(key, math.inf, if_match=etag)
    assert shop.get(key) == kvorum.Entry(key, b"1", etag)
    assert [shop.add(key, 2**62, idempotency_key=key[:20]) for _ in range(2)] == [2**62 + 1] * 2
    with pytest.raises(kvorum.OutOfRangeError, match=key):
        shop.atomic([Put(key + "b", ""), Add(key, max=9)])
    assert shop.get(key + "b", stale=True) is None
    shop.put(key, bytes(2**20))
    assert shop.get(key).value == bytes(2**20)
    with pytest.raises(kvorum.NotDoneError, match="body-too-large"):
        shop.put(key, bytes(9 * 2**20))
    assert [shop.delete(key), shop.delete(key), shop.touch(key, 9)] == [True, False, False]


def test_a_put_and_a_transaction_keep_a_ttl(key):
    with kvorum.Client(CONFIG) as client:
        shop = client.keyspace("default")
        shop.put(key, "a", ttl=3600)
        shop.put(key, "b", keep_ttl=True)
        for _ in range(2):  # the first run learns that the cluster keeps TTLs
            shop.transact(lambda tx: tx.put(key, tx.get(key) + b"+"))
        assert shop.get(key).text == "b++"
        assert 3000 < shop.get(key).ttl <= 3600


def test_a_leaderless_keyspace_takes_concurrent_calls(connect, key):
    carts = connect(CONFIG, "carts")
    keys = [f"{key}{i}" for i in range(200)]
    with ThreadPoolExecutor(32) as threads:
        list(threads.map(carts.put, keys, keys))
        assert [entry.text for entry in threads.map(carts.get, keys)] == keys


def test_concurrent_calls_have_the_results_of_single_ones(shop, key):
    def use(own):
        etag = shop.put(own, own, ttl=3600)
        entry = shop.get(own)
        assert (entry.value, entry.etag) == (own, etag)
        assert 3000 < entry.ttl <= 3600
        assert shop.touch(own, math.inf, if_match=etag)
        with pytest.raises(kvorum.NotDoneError, match="not-a-number"):
            shop.add(own)
        assert shop.delete(own)
        assert shop.get(own) is None
        assert shop.add(own, 7) == 7

    with ThreadPoolExecutor(32) as threads:
        list(threads.map(use, [key.encode() + bytes([byte]) for byte in range(256)]))


def test_a_scan_spans_pages(shop, key):
    keys = [f"{key}{i:04}" for i in range(2100)]
    shop.batch(Put(each, "") for each in keys)
    assert [entry.key for entry in shop.scan(start=keys[5], end=keys[2050], keys_only=True)] == keys[5:2050]
    assert [entry.key for entry in shop.scan(key, limit=7)] == keys[:7]
    assert [entry.key for entry in shop.scan(key, reverse=True, limit=1001)] == keys[:-1002:-1]


def test_transactions_of_threads_and_tasks_on_one_key_all_commit(key):
    async def increment(tx):
        tx.put(key, str(int(await tx.get(key) or 0) + 1))

    async def tasks():
        async with kvorum.AsyncClient(replace(CONFIG, max_calls=4)) as client:
            await asyncio.gather(*(client.keyspace().transact(increment) for _ in range(50)))

    with kvorum.Client(replace(CONFIG, max_calls=4)) as client, ThreadPoolExecutor(16) as threads:
        runs = threads.map(client.keyspace().transact, [lambda tx: tx.put(key, str(int(tx.get(key) or 0) + 1))] * 50)
        asyncio.run(tasks())
        list(runs)
        assert client.keyspace().get(key).text == "100"


def test_an_error_from_reads_of_different_moments_is_not_raised(key):
    def compare(tx):
        if not (a := tx.get(key + "a")):
            shop.atomic([Add(key + "a"), Add(key + "b")])
        tx.delete(key + "a")
        raise LookupError(a == tx.get(key + "b"))

    with kvorum.Client(CONFIG) as client:
        shop = client.keyspace()
        with pytest.raises(LookupError, match="True"):
            shop.transact(compare)
        assert shop.get(key + "a")


def test_a_lock_outlasts_its_ttl_and_fences_a_former_holder(shop, key):
    with pytest.raises(kvorum.LockLostError), shop.lock(key, ttl=10) as first:
        with pytest.raises(kvorum.LockedError), shop.lock(key, wait=12):
            pass
        shop.atomic([first.check(), Put(key + "a", "")])
        shop.delete(key)
        with shop.lock(key, wait=0) as second:
            assert second.etag > first.etag
            with pytest.raises(kvorum.ConditionFailedError):
                shop.atomic([first.check()])
            assert first.wait_lost(60)
            assert second.held
    assert shop.get(key) is None


def test_waiters_get_a_lock_in_the_order_of_their_arrival(shop, key):
    order = []

    def work(number):
        with shop.lock(key, wait=60):
            order.append(number)

    workers = [threading.Thread(target=work, args=(number,)) for number in range(4)]
    with shop.lock(key):
        for worker in workers:
            worker.start()
            time.sleep(1)
    for worker in workers:
        worker.join()
    assert order == [0, 1, 2, 3]


def test_a_transaction_fails_if_its_lock_is_lost_before_the_commit(key):
    def write(tx):
        tx.require(lock)
        shop.delete(key)
        tx.put(key + "a", "")

    with kvorum.Client(CONFIG) as client:
        shop = client.keyspace()
        with pytest.raises(kvorum.LockLostError), shop.lock(key) as lock:
            shop.transact(write)
        assert shop.get(key + "a") is None


def test_another_thread_can_end_a_watch(shop, key):
    with shop.watch(key + "a b&") as events:
        threading.Timer(0.2, events.close).start()
        assert list(events) == []


def test_replaced_files_are_used(connect, tmp_path):
    token, ca, former = tmp_path / "token", tmp_path / "ca.crt", f"kvt_{0:012}_{0:064}_"
    token.write_text(f"{former}{zlib.crc32(former.encode()):08x}")
    trustme.CA().cert_pem.write_to_path(ca)
    config = replace(CONFIG, token_file=token, ca_file=ca)
    shop = connect(config)
    with pytest.raises(kvorum.NotDoneError, match="no answer"):
        connect(replace(config, timeout=1)).put("a", "")
    ca.write_text(CONFIG.ca, "utf-8-sig")
    token.write_text(CONFIG.token[:40])
    with pytest.raises(kvorum.NotDoneError, match="unauthenticated"):
        shop.put("a", "")
    token.write_text(CONFIG.token + "\r\n", "utf-16")
    shop.put("a", "")
