"""Needs a cluster with the keyspace "search"."""

import os
import secrets
import subprocess
import sys
import tempfile
import time
import unittest

import search

import kvorum


class SearchTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.environ["INDEX_FILE"] = folder.name + "/index.db"
        self.db = search.open_index()
        self.addCleanup(self.db.close)

    def follow_until(self, word, keys):
        with subprocess.Popen([sys.executable, search.__file__, "follow"]) as follower:
            deadline = time.monotonic() + 60
            while set(search.find(self.db, [word])) != keys and time.monotonic() < deadline:
                time.sleep(0.05)
            follower.kill()
        self.assertEqual(set(search.find(self.db, [word])), keys)

    def test_the_index_catches_up_after_a_kill(self):
        word = secrets.token_hex()
        a, b, c = (f"{word}/{name}" for name in "abc")
        with kvorum.Client() as client:
            documents = client.keyspace("search")
            documents.batch([kvorum.Put(a, word), kvorum.Put(b, f"with {word} in it")])
            self.follow_until(word, {a, b})

            documents.batch([kvorum.Delete(a), kvorum.Put(b, b"\xff"), kvorum.Put(c, word)])
            self.follow_until(word, {c})

            documents.delete(c)
            self.db.executescript("update position set cursor = 'other'")
            self.follow_until(word, set())

    def test_an_older_change_is_dropped(self):
        put = kvorum.Event("put", "a", b"tea", etag=9)
        search.apply(self.db, put)
        self.assertEqual(search.find(self.db, ['"tea']), ["a"])
        search.apply(self.db, kvorum.Event("delete", "a", etag=10))
        search.apply(self.db, put)
        self.assertEqual(search.find(self.db, ["tea"]), [])
