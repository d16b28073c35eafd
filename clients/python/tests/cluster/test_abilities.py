"""Ranges, waits and the options of calls. These tests need the cluster of .ci/clients."""

import math
import secrets
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

import kvorum
from kvorum import Add, Count, Folder, KeyInfo, Put

CONFIG = replace(kvorum.Config.from_env(), timeout=60)


@pytest.fixture
def shop(connect):
    return connect(CONFIG)


@pytest.fixture
def key():
    return secrets.token_hex(16) + "/"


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


def test_an_atomic_batch_with_an_idempotency_key_is_applied_once(shop, key):
    for _ in range(2):
        assert shop.atomic([Add(key + "a"), Add(key + "b")], idempotency_key=key)[0].text == "1"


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
