"""The manual quotes this file."""

import asyncio
import contextvars

import pytest

import kvorum


@pytest.fixture
def shop():
    with kvorum.Client() as client:
        shop = client.keyspace("default")
        shop.put("greeting", "hello")
        yield shop


def test_settings():
    config = kvorum.Config.from_env()
    config.timeout = 5
    client = kvorum.Client(config)
    with client:
        assert client.keyspace().get("missing") is None


def test_headers_for_one_call():
    request_id = contextvars.ContextVar("request_id", default="")
    config = kvorum.Config.from_env()
    config.call_headers = lambda: {"X-Request-Id": request_id.get()} if request_id.get() else {}
    request_id.set("17")
    with kvorum.Client(config) as client:
        assert client.keyspace().get("missing") is None


def test_conditions(shop):
    shop.put("color", "red", ttl=3600)
    if color := shop.get("color"):
        try:
            shop.put("color", color.text + "dish", if_match=color.etag)
        except kvorum.ConditionFailedError:
            print("another client was faster")
    assert shop.get("color").text == "reddish"


def test_sessions_and_rate_limits(shop, capsys):
    shop.batch([kvorum.Put("sessions/7", "ada", ttl=60), kvorum.Put("calls/ada", "100")])
    if session := shop.get_and_touch("sessions/7", ttl=1800):
        try:
            shop.add(f"calls/{session.text}", max=100, ttl_if_none=60)
        except kvorum.OutOfRangeError:
            print("more than 100 calls in this minute")
    assert capsys.readouterr().out == "more than 100 calls in this minute\n"


def test_atomic(shop, capsys):
    try:
        shop.atomic([kvorum.Add("seats", -1, min=0), kvorum.Put("tickets/ada", "row 7", if_absent=True)])
    except kvorum.OutOfRangeError:
        print("sold out")
    assert capsys.readouterr().out == "sold out\n"


def test_scan(shop, capsys):
    shop.batch(kvorum.Put(f"users/{name.lower()}", name) for name in ["Ada", "Bob"])
    for user in shop.scan("users/"):
        print(user.key, user.text)
    assert capsys.readouterr().out == "users/ada Ada\nusers/bob Bob\n"


def test_transact(shop):
    shop.put("todo/17", "call Ada")

    def finish(tx: kvorum.Transaction) -> None:
        if (job := tx.get("todo/17")) is not None:
            tx.delete("todo/17")
            tx.put("done/17", job)

    shop.transact(finish)
    assert (shop.get("todo/17"), shop.get("done/17").text) == (None, "call Ada")


def test_watch(shop, capsys):
    with shop.watch("orders/") as events:
        shop.put("orders/17", "paid")
        for event in events:
            print(event.type, event.key, event.text)
            if event.key == "orders/17":
                break
    assert capsys.readouterr().out == "put orders/17 paid\n"


def test_lock(shop):
    with shop.lock("report/lock", ttl=15, wait=60) as lock:
        shop.atomic([lock.check(), kvorum.Put("report/text", f"made with token {lock.etag}")])
    assert shop.get("report/text").text.endswith(str(lock.etag))


def test_asyncio(shop, capsys):
    shop.delete("visits/home")

    async def main() -> None:
        async with kvorum.AsyncClient() as client:
            shop = client.keyspace("default")
            await asyncio.gather(*(shop.add("visits/home", 1) for _ in range(10)))
            async for entry in shop.scan("visits/"):
                print(entry.key, entry.text)

    asyncio.run(main())
    assert capsys.readouterr().out == "visits/home 10\n"
