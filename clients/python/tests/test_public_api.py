"""Programs that were written against a release must keep working.

These tests compare the public names of the package with a recorded list, as clients/README.md explains.
"""

from pathlib import Path

import pytest
from declared_api import declared_api

RECORDED = Path(__file__).with_name("public-api.txt")
RECORD_COMMAND = "PYTHONPATH=clients/python/src pytest clients/python/tests/test_public_api.py --record"


def test_no_public_member_is_gone_or_changed():
    recorded, declared = recorded_api(), declared_api()
    if gone := recorded - declared:
        pytest.fail(
            f"These members of {RECORDED.name} are gone or have changed, so users' programs would break.\n"
            "Restore them, and give new behavior a new name or an optional parameter. Recording does not remove them.\n"
            + with_replacements(gone, declared - recorded),
            pytrace=False,
        )


def test_each_public_member_is_recorded(pytestconfig):
    if pytestconfig.getoption("record"):
        lines = sorted(recorded_api() | declared_api())
        RECORDED.write_text("\n".join(lines) + "\n", encoding="utf-8", newline="\n")
    if added := declared_api() - recorded_api():
        pytest.fail(
            f"These members are not in {RECORDED.name}. If they are meant to be public, record them with\n"
            + "\n  ".join([RECORD_COMMAND, *sorted(added)]),
            pytrace=False,
        )


def recorded_api():
    return set(RECORDED.read_text(encoding="utf-8").splitlines())


def with_replacements(gone, added):
    """Shows each line that is gone, followed by the new lines of the same name."""
    text = []
    for old in sorted(gone):
        name = old.partition(": ")[0]
        text += [f"  was: {old}", *(f"  now: {line}" for line in sorted(added) if line.startswith(name + ": "))]
    return "\n".join(text)
