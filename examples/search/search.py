"""search.py follow        keeps index.db, or $INDEX_FILE, up to date with the keyspace "search"
search.py find WORD...  prints the keys whose values have all these words"""

import os
import signal
import sqlite3
import sys

import kvorum

SCHEMA = """
pragma journal_mode = wal;
create table if not exists keys (id integer primary key, key blob unique, etag text);
create table if not exists position (cursor text);
create virtual table if not exists texts using fts5(text);
"""


def follow(db: sqlite3.Connection, documents: kvorum.Keyspace) -> None:
    [cursor] = db.execute("select cursor from position").fetchone() or ["start"]
    with documents.watch(since=cursor, all_changes=True, cursors=True) as events:
        for event in events:
            if event.type == "start":
                db.execute("delete from keys")
                db.execute("delete from texts")
            elif event.type == "cursor":
                db.execute("replace into position (rowid, cursor) values (1, ?)", [event.cursor])
                db.commit()
            elif event.type != "listed":
                apply(db, event)


def apply(db: sqlite3.Connection, change: kvorum.Event) -> None:
    """A deleted key keeps its row, so that an older put that comes again is dropped."""
    newer = db.execute(
        "insert into keys (key, etag) values (?, ?)"
        " on conflict do update set etag = excluded.etag where excluded.etag > etag returning id",
        [change.key.encode(errors="surrogateescape"), f"{change.etag:020}"],
    ).fetchall()
    for [row] in newer:
        db.execute("replace into texts (rowid, text) values (?, ?)", [row, change.value.decode(errors="replace")])


def find(db: sqlite3.Connection, words: list[str]) -> list[str]:
    query = " ".join('"' + word.replace('"', '""') + '"' for word in words)
    rows = db.execute("select key from texts(?) join keys on id = texts.rowid order by rank", [query])
    return [key.decode(errors="backslashreplace") for [key] in rows]


def open_index() -> sqlite3.Connection:
    db = sqlite3.connect(os.environ.get("INDEX_FILE", "index.db"))
    db.executescript(SCHEMA)
    return db


def keep_following(db: sqlite3.Connection) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # the first process of a container ignores it otherwise
    with kvorum.Client() as client:
        while True:
            try:
                follow(db, client.keyspace("search"))
            except kvorum.KvorumError as error:
                # A cursor is bad once the keyspace was made anew.
                if error.type not in ("history-gone", "bad-cursor"):
                    sys.exit(str(error))
                print("changes were missed: the index is built again", file=sys.stderr)
                db.execute("delete from position")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["follow"]:
            keep_following(open_index())
        case ["find", *words] if words:
            for key in find(open_index(), words):
                print(key)
        case _:
            sys.exit(__doc__)
