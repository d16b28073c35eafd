"""The manual quotes this file."""

import os

CACHES = {
    "default": {"BACKEND": "kvorum.django.KvorumCache", "LOCATION": "default", "KEY_PREFIX": "pages"},
    "sessions": {"BACKEND": "kvorum.django.KvorumCache", "LOCATION": "default", "KEY_PREFIX": "sessions"},
}
SESSION_ENGINE = "django.contrib.sessions.backends.cache"
SESSION_CACHE_ALIAS = "sessions"

for each in CACHES.values():
    each["LOCATION"] = os.environ.get("TEST_KEYSPACE", each["LOCATION"])

DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}
INSTALLED_APPS = ["django.contrib.sessions", "cache", "sessions_tests"]
MIDDLEWARE = ["django.contrib.sessions.middleware.SessionMiddleware"]
ROOT_URLCONF = "views"
SECRET_KEY = "only for tests"
USE_TZ = False  # as in the settings that Django's own tests run with
