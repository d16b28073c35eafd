"""Tests the cache backend with Django's test runner, against the cluster that the KVORUM_* variables name.

The arguments go to that runner, such as `-k touch`. TEST_KEYSPACE names another keyspace than `default`.
The files here aren't named test_*.py, so pytest leaves them alone.
"""

import os
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import django
from django.core.management import execute_from_command_line

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kvorum"


def fetch_tests_of_django():
    """Returns the folder of the tests for caches and sessions. Only Django's source distribution has them."""
    release = f"django-{django.__version__}"
    folder = CACHE / f"{release}-tests"
    if not folder.exists():
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE) as scratch:
            download = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--no-binary", "django"]
            subprocess.run([*download, "--dest", scratch, f"django=={django.__version__}"], check=True)
            wanted = (f"{release}/tests/cache/", f"{release}/tests/sessions_tests/")
            with tarfile.open(Path(scratch, f"{release}.tar.gz")) as archive:
                archive.extractall(scratch, [member for member in archive if member.name.startswith(wanted)])
            Path(scratch, release, "tests").rename(folder)
    return folder


if __name__ == "__main__":
    sys.path.append(str(fetch_tests_of_django()))
    os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
    execute_from_command_line(["django", "test", "of_django", "of_kvorum", *sys.argv[1:]])
