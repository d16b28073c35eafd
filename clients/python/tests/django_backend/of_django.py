"""Django's own tests for cache backends and session stores, on Kvorum."""

from unittest import skip

from cache import tests as cache_tests
from django.conf import settings
from django.test import TestCase, override_settings
from sessions_tests import tests as session_tests

BACKEND = {name: settings.CACHES["default"][name] for name in ("BACKEND", "LOCATION")}

with_one_cache = override_settings(CACHES={"default": BACKEND}, SESSION_CACHE_ALIAS="default")
without_culling = skip("Kvorum doesn't evict keys, so the backend ignores MAX_ENTRIES")


@override_settings(CACHES=cache_tests.caches_setting_for_tests(BACKEND))
class CacheTests(cache_tests.BaseCacheTests, TestCase):
    test_cull = without_culling(cache_tests.BaseCacheTests.test_cull)
    test_zero_cull = without_culling(cache_tests.BaseCacheTests.test_zero_cull)


@with_one_cache
class CacheSessionTests(session_tests.CacheSessionTests):
    """Runs `SessionTestsMixin` with sessions that only Kvorum has."""


@with_one_cache
@override_settings(SESSION_ENGINE="django.contrib.sessions.backends.cached_db")
class CachedDatabaseSessionTests(session_tests.CacheDBSessionTests):
    """Runs `SessionTestsMixin` with Kvorum in front of a database."""
