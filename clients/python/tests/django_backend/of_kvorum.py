"""The promises of the backend that Django's own tests don't check."""

import asyncio
import math
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

from django.conf import settings
from django.core.cache import CacheKeyWarning, cache, caches
from django.core.exceptions import ImproperlyConfigured
from django.test import TestCase, ignore_warnings, override_settings

import kvorum
from kvorum.django import KvorumCache

KEYSPACE = settings.CACHES["default"]["LOCATION"]
LIMIT = 1 << 20
TOO_LARGE = 1_200_000
DAY = 86_400


class BackendTestCase(TestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.keys = cls.enterClassContext(kvorum.Client()).keyspace(KEYSPACE)

    def setUp(self):
        for each in caches.all():
            each.clear()

    def entry(self, key):
        return self.keys.get(f"django/pages/pages:1:{key}")


class LimitTests(BackendTestCase):
    def test_a_small_page_is_cached_and_a_large_one_is_rendered_each_time(self):
        for size, renderings in [(1_000_000, 1), (TOO_LARGE, 2)]:
            pages = {self.client.get(f"/page/{size}").content for _ in range(2)}
            self.assertEqual([len(page) for page in pages], [size] * renderings)

    def test_a_large_value_removes_the_older_one(self):
        cache.set_many({"a": "old", "b": "old", "c": "old"})
        cache.set("a", bytes(LIMIT))
        self.assertEqual(cache.set_many({"b": bytes(LIMIT), "c": "new"}), ["b"])
        self.assertEqual(cache.get_many("abc"), {"c": "new"})

    def test_add_says_that_it_has_not_stored_a_large_value(self):
        self.assertIs(cache.add("a", bytes(LIMIT)), False)
        self.assertEqual(len(cache.get_or_set("a", bytes(LIMIT))), LIMIT)
        self.assertNotIn("a", cache)

    def test_a_new_session_above_the_limit_is_an_error(self):
        with self.assertRaisesRegex(ValueError, r"the session has 12\d{5} bytes"), self.assertLogs("django.request"):
            self.client.post("/note", {"size": TOO_LARGE})

    def test_a_session_that_outgrows_the_limit_is_an_error_and_keeps_its_data(self):
        self.client.post("/note", {"size": 7})
        with self.assertRaisesRegex(ValueError, "the session has"), self.assertLogs("django.request"):
            self.client.post("/note", {"size": TOO_LARGE})
        self.assertEqual(self.client.get("/note").text, "7")

    @override_settings(SESSION_ENGINE="django.contrib.sessions.backends.cached_db")
    def test_a_large_session_that_the_database_has_is_a_miss(self):
        self.client.post("/note", {"size": 7})
        self.client.post("/note", {"size": TOO_LARGE})
        self.assertEqual(self.client.get("/note").text, str(TOO_LARGE))

    def test_the_calls_for_many_keys_take_more_than_one_batch_can(self):
        values = {f"small{n}": n for n in range(600)} | {f"large{n}": os.urandom(LIMIT - 100) for n in range(9)}
        self.assertEqual(cache.set_many(values), [])
        self.assertTrue(cache.get_many([*values, "small0", "missing"]) == values)
        cache.delete_many([*values, "small0", "missing"])
        self.assertEqual(cache.get_many(values), {})

    @ignore_warnings(category=CacheKeyWarning)
    def test_long_keys_stay_apart_and_are_cleared(self):
        keys = ["ü" * 2000 + "a", "ü" * 2000 + "b", "\ud800", *("x" * length for length in range(995, 1010))]
        values = {key: number for number, key in enumerate(keys)}
        cache.set_many(values)
        self.assertEqual(cache.get_many(keys), values)
        self.assertEqual(cache.incr(keys[1]), 2)
        cache.clear()
        self.assertEqual(cache.get_many(keys), {})

    def test_a_key_prefix_that_fills_the_key_is_refused(self):
        with self.assertRaises(ImproperlyConfigured):
            KvorumCache(KEYSPACE, {"KEY_PREFIX": "x" * 1000})


class TimeoutTests(BackendTestCase):
    def test_a_timeout_becomes_the_nearest_ttl(self):
        for timeout, ttl in [(100.5, 100.5), (4000 * DAY, 3650 * DAY), (math.inf, 3650 * DAY)]:
            cache.set("a", "x", timeout)
            self.assertAlmostEqual(self.entry("a").ttl, ttl, delta=30)
        cache.set("a", "x", None)
        self.assertIsNone(self.entry("a").ttl)

    def test_a_fraction_of_a_second_is_stored(self):
        self.assertIs(cache.add("a", "x", 0.01), True)
        self.assertLessEqual(self.entry("a").ttl, 1)

    def test_a_timeout_that_is_over_removes_the_older_value_unless_it_is_an_add(self):
        for timeout in (0, -1):
            cache.set_many(dict.fromkeys("abcd", "old"))
            cache.set("a", "new", timeout)
            cache.set_many({"b": "new"}, timeout)
            self.assertIs(cache.touch("c", timeout), True)
            self.assertIs(cache.add("d", "new", timeout), False)
            self.assertEqual(cache.get_many("abcd"), {"d": "old"})


class CounterTests(BackendTestCase):
    def test_any_number_is_increased_and_keeps_its_ttl(self):
        for start, delta in [(1, 2), (2**63 - 1, 1), (2**63, -1), (1, 2**70), (0.5, 1), (1, 0.5), (Decimal("0.1"), 1)]:
            cache.set("a", start, DAY)
            self.assertEqual((cache.incr("a", delta), cache.get("a")), (start + delta, start + delta))
            self.assertAlmostEqual(self.entry("a").ttl, DAY, delta=30)

    def test_a_missing_key_is_not_created(self):
        for delta in (1, 0.5):
            self.assertRaises(ValueError, cache.incr, "a", delta)
        self.assertNotIn("a", cache)

    def test_values_that_look_like_counters_keep_their_types(self):
        for value in (True, "7", b"7", 7.0, -7):
            cache.set("a", value)
            self.assertEqual(repr(cache.get("a")), repr(value))

    def test_of_concurrent_calls_one_adds_and_all_count(self):
        with ThreadPoolExecutor(8) as threads:
            for key, start in [("integer", 0), ("float", 0.0)]:
                self.assertEqual(sum(threads.map(lambda k, v: cache.add(k, v), [key] * 8, [start] * 8)), 1)
                self.assertCountEqual(threads.map(lambda k: cache.incr(k), [key] * 40), range(1, 41))

    async def test_concurrent_tasks_all_count(self):
        await cache.aset("a", 0)
        self.assertCountEqual(await asyncio.gather(*(cache.aincr("a") for _ in range(10))), range(1, 11))


class SharingTests(BackendTestCase):
    def test_clear_deletes_only_the_keys_of_its_own_prefix(self):
        self.keys.put("not-django", "stays", ttl=60)
        for key_function in (None, lambda key, prefix, version: key):
            options = [{"KEY_PREFIX": prefix, "KEY_FUNCTION": key_function} for prefix in ("", "a", "ab", "a/b", "a:1")]
            backends = [KvorumCache(KEYSPACE, each) for each in options]
            for cleared in backends:
                for each in backends:
                    each.set("b/key", "x", version=2)
                cleared.clear()
                self.assertEqual([each for each in backends if not each.has_key("b/key", version=2)], [cleared])
        self.assertEqual(self.keys.get("not-django").text, "stays")

    def test_a_session_outlasts_a_clear_of_the_pages(self):
        self.client.post("/note", {"size": 7})
        cache.clear()
        self.assertEqual(self.client.get("/note").text, "7")

    def test_new_backends_use_the_connections_of_closed_ones(self):
        backends = []  # The garbage collector would close the connections of a backend that had its own client.
        files_before = len(os.listdir("/dev/fd"))
        for _ in range(50):
            backends.append(backend := caches.create_connection("default"))
            backend.set("a", "x")
            backend.close()
        self.assertLess(len(os.listdir("/dev/fd")), files_before + 10)

    @ignore_warnings(category=DeprecationWarning, message=".*fork")
    def test_a_parent_and_its_child_both_count(self):
        cache.set("a", 0)
        child = os.fork()
        try:
            for _ in range(50):
                cache.incr("a")
        finally:
            if not child:
                os._exit(0)
        os.waitpid(child, 0)
        self.assertEqual(cache.get("a"), 100)

    def test_a_failure_of_the_given_client_is_raised(self):
        with kvorum.Client() as closed:
            backend = KvorumCache(KEYSPACE, {"OPTIONS": {"CLIENT": closed}})
        for call, arguments in [(backend.get, ["a"]), (backend.add, ["a", 1]), (backend.incr, ["a"])]:
            self.assertRaises(kvorum.NotDoneError, call, *arguments)

    def test_the_client_alone_does_not_import_django(self):
        subprocess.run([sys.executable, "-c", "import kvorum, sys; assert 'django' not in sys.modules"], check=True)
