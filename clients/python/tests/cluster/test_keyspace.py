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
from kvorum import Add, Count, Folder, KeyInfo, Put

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


def test_a_rate_limit_gets_its_ttl_back_after_a_reset(shop, key):
    shop.put(key, "1")
    with pytest.raises(kvorum.OutOfRangeError):
        shop.add(key, max=1, ttl_if_none=3600)
    assert 3000 < shop.get(key).ttl <= 3600
    etag = shop.put(key, "1")
    assert 3000 < shop.batch([Add(key, ttl_if_none=3600)])[0].ttl <= 3600
    with pytest.raises(kvorum.ConditionFailedError):
        shop.add(key, if_match=etag)


def test_a_session_is_read_and_renewed(shop, key):
    assert shop.get_and_touch(key, 3600) is None
    assert shop.get(key) is None
    etag = shop.put(key, "ada", ttl=100)
    assert shop.get_and_touch(key, 3600) == kvorum.Entry(key, b"ada", etag, 3600)
    assert 3000 < shop.get(key).ttl <= 3600
    assert shop.get_and_touch(key, math.inf) == shop.get(key) == kvorum.Entry(key, b"ada", etag)
    shop.put(key, bytes(1 << 20))
    assert 3000 < shop.get_and_touch(key, 3600).ttl <= 3600


def test_an_atomic_batch_with_an_idempotency_key_is_applied_once(shop, key):
    for _ in range(2):
        assert shop.atomic([Add(key + "a"), Add(key + "b")], idempotency_key=key[:20])[0].text == "1"


def test_a_range_is_listed_counted_and_deleted(shop, key):
    admin, *_ = shop.batch(Put(key + name, "abc") for name in ["admin", "eu/ada", "eu/bob", "\udcff/cy"])
    items = [KeyInfo(key + "admin", 3, admin.etag), Folder(key + "eu/"), Folder(key + "\udcff/")]
    assert list(shop.list_keys(key, delimiter="/")) == items
    assert list(shop.list_keys(key, delimiter="/", reverse=True, limit=2)) == items[:0:-1]
    assert shop.count(key) == Count(4, 12)
    assert list(shop.count_folders(key)) == [Count(2, 6, key + "eu/"), Count(1, 3, key + "\udcff/")]
    assert shop.delete_range(start=key + "b", end=key + "eu/b") == 1
    assert shop.delete_range(prefix=key + "eu/") == 1
    assert shop.count(key, snapshot=True) == Count(2, 6)
    assert [entry.key for entry in shop.scan(key, snapshot=True, limit=1)] == [key + "admin"]


def test_a_listing_spans_pages_and_a_snapshot_needs_only_one(key):
    with kvorum.Client(CONFIG) as client:
        shop = client.keyspace()
        shop.batch(Put(f"{key}{i:04}/a", "") for i in range(1100))
        assert len(set(shop.list_keys(key, delimiter="/", reverse=True))) == 1100
        assert len(list(shop.scan(key, snapshot=True))) == 1100
        assert shop.delete_range(key) == 1100


def test_reads_take_conditions(shop, key):
    assert shop.head(key) is None
    old, etag = shop.put(key, ""), shop.put(key, "hello")
    assert shop.head(key, if_changed=old) == KeyInfo(key, 5, etag)
    assert shop.get(key, if_match=etag).text == "hello"
    for read in shop.get, shop.head:
        with pytest.raises(kvorum.NotModifiedError):
            read(key, if_changed=etag)
        with pytest.raises(kvorum.ConditionFailedError):
            read(key, if_match=old)


def test_a_head_tells_a_missing_keyspace_from_a_missing_key(connect):
    with pytest.raises(kvorum.NotDoneError, match="keyspace"):
        connect(CONFIG, "no-such").head("a")


def test_reads_wait_for_a_change_and_a_put_waits_in_line(shop, key):
    began = time.monotonic()
    assert shop.get(key, wait=0.2) is None
    etag = shop.put(key, "a")
    with pytest.raises(kvorum.NotModifiedError):
        shop.head(key, if_changed=etag, wait=0.2)
    with pytest.raises(kvorum.ConditionFailedError):
        shop.put(key, "b", if_absent=True, wait=0.2)
    assert time.monotonic() - began >= 0.6
    with ThreadPoolExecutor() as threads:
        created = threads.submit(shop.get, key + "new", wait=600)
        shop.touch(key, 1)
        assert shop.put(key, "b", if_absent=True, wait=math.inf, ttl=1) > etag
        shop.put(key + "new", "c")
        assert created.result().text == "c"
    if entry := shop.get(key):
        assert shop.get(key, if_changed=entry.etag, wait=60) is None


def test_options_reach_the_nodes(shop, connect, key):
    timings = []
    explained = shop.with_options(consistency="lease", explain=timings.append)
    explained.put(key, "a")
    assert explained.get(key).text == "a"
    assert explained.count(key).keys == 1
    explained.batch([Add(key + "b")])
    explained.get_and_touch(key, 60)
    assert explained.delete_range(key) == 2
    assert len(timings) >= 6
    assert all(timing.startswith("total;dur=") for timing in timings)
    assert shop.with_options(consistency="stale", max_staleness=60).get(key + "c") is None
    carts = connect(CONFIG, "carts").with_options(r="quorum", w="one")
    carts.put(key, "a")
    for refused in (
        lambda: shop.with_options(w="one").put(key, ""),
        lambda: shop.with_options(r="one").get(key),
        lambda: shop.with_options(max_staleness=1).count(key),
    ):
        with pytest.raises(kvorum.NotDoneError, match="bad-parameter"):
            refused()


def test_a_transaction_that_has_read_a_ttl_runs_again_after_a_touch(key):
    seen = []

    def copy(tx):
        tx.get(key)
        seen.append(tx.ttl(key))
        assert tx.ttl(key + "missing") is None
        if len(seen) == 1:
            shop.touch(key, 3600)
        tx.put(key, "b")

    with kvorum.Client(CONFIG) as client:
        shop = client.keyspace()
        shop.put(key, "a", ttl=100)
        shop.transact(copy)
    assert len(seen) == 2
    assert seen[0] <= 100 < 3000 < seen[1]
