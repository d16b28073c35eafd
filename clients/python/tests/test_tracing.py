"""A request carries the trace of its caller, and the headers that the hook gives for that caller."""

import asyncio
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from dataclasses import replace
from itertools import product

import pytest
from conftest import answer
from opentelemetry import baggage, context, propagate
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.sampling import ALWAYS_OFF, ALWAYS_ON
from store import Store, problem, rows_answer

import kvorum

SAMPLED, UNSAMPLED = (TracerProvider(sampler).get_tracer("shop") for sampler in [ALWAYS_ON, ALWAYS_OFF])
TENANT = ContextVar("tenant", default="")


def tenant_header():
    if TENANT.get() == "broken":
        raise LookupError("no such tenant")
    return {"X-Tenant": TENANT.get()} if TENANT.get() else {}


@contextmanager
def traced(tracer=SAMPLED):
    """Yields the beginning of the traceparent."""
    with tracer.start_as_current_span("checkout") as span:
        ids = span.get_span_context()
        yield f"00-{ids.trace_id:032x}-{ids.span_id:016x}"


def trace_of(request):
    return request["headers"].get("traceparent", "").rpartition("-")[0]


def enter(manager):
    with manager:
        pass


CALLS = {
    "get": lambda shop: shop.get("a"),
    "stale get": lambda shop: shop.get("a", stale=True),
    "put": lambda shop: shop.put("a", ""),
    "batch": lambda shop: shop.batch(kvorum.Add(f"k{n}") for n in range(300)),
    "transact": lambda shop: shop.transact(lambda transaction: transaction.put("a", transaction.get("a") or "")),
    "lock": lambda shop: enter(shop.lock("lock", ttl=600)),
    "scan": lambda shop: list(shop.scan()),
    "watch": lambda shop: enter(shop.watch(since="c0")),
}
# The function of a blocking transaction can't run in an event loop.
CONNECTED_CALLS = [("blocking", "transact"), *product(["blocking", "asyncio", "trio"], sorted({*CALLS} - {"transact"}))]


@pytest.mark.parametrize("tenant", ["", "acme"])
@pytest.mark.parametrize(("connect", "call"), CONNECTED_CALLS, indirect=["connect"])
def test_each_request_of_a_call_has_its_trace_and_its_headers(call, tenant, serve, start_node, connect):
    node = start_node(answer("ok " + call)) if call in ("scan", "watch") else serve(Store())
    shop = connect(replace(node.config, call_headers=tenant_header))
    token = TENANT.set(tenant)
    with traced() as trace:
        CALLS[call](shop)
    TENANT.reset(token)
    assert {(trace_of(each), each["headers"].get("X-Tenant", "")) for each in node.requests} == {(trace, tenant)}
    node.requests.clear()
    CALLS[call](shop)
    assert {(trace_of(each), each["headers"]["X-Tenant"]) for each in node.requests} == {("", None)}


def test_the_propagator_of_the_application_makes_the_headers(start_node, connect):
    node = start_node(answer("ok get"))
    token = context.attach(baggage.set_baggage("cart", "17"))
    connect(node.config).get("a")
    context.detach(token)
    assert node.requests[0]["headers"]["baggage"] == "cart=17"


@pytest.mark.parametrize("inject", [lambda headers: headers.update({"If-Match": "*"}), lambda _: 1 / 0])
def test_a_faulty_propagator_is_logged_and_breaks_no_call(inject, start_node, connect, monkeypatch, caplog):
    monkeypatch.setattr(propagate.get_global_textmap(), "inject", lambda headers, *_, **__: inject(headers))
    node = start_node(answer("ok put"))
    with traced():
        connect(node.config).put("a", "")
    assert "If-Match" not in node.requests[0]["headers"]
    assert "propagator" in caplog.text


def test_the_client_does_not_import_opentelemetry(start_node, plain_environment):
    program = "import kvorum, sys; kvorum.Client().keyspace().get('a'); assert 'opentelemetry' not in sys.modules"
    environment = plain_environment | {"KVORUM_ENDPOINTS": start_node(answer("ok get")).config.endpoints[0]}
    subprocess.run([sys.executable, "-c", program], env=environment, check=True)


@pytest.mark.parametrize("runtime", ["threads", "asyncio"])
def test_a_joined_request_has_only_the_trace_of_one_of_its_calls(runtime, serve):
    """Callers of all kinds run at the same time. The node refuses some lines, so repeats have fewer calls."""

    @contextmanager
    def caller(key):
        kind = kinds[key]
        token = TENANT.set({"own headers": key, "broken hook": "broken"}.get(kind, ""))
        with (
            traced(tracers[kind]) if kind in tracers else nullcontext("") as traces[key],
            pytest.raises(LookupError) if kind == "broken hook" else nullcontext(),
        ):
            yield
        TENANT.reset(token)

    def add_in_thread(key):
        with caller(key):
            assert shop.add(key) == 1

    async def add_in_task(key):
        with caller(key):
            assert await shop.add(key) == 1

    async def add_all(keys):
        if runtime == "asyncio":
            await asyncio.gather(*map(add_in_task, keys))
        else:
            list(threads.map(add_in_thread, keys))

    def serve_only_first_line(request, apply):
        if len(request["lines"]) < 2 or request["writer"] in refused:
            return apply()
        refused.add(request["writer"])
        rows = [{"status": 200, "value": "1"}] + [problem(503, "busy")] * (len(request["lines"]) - 1)
        return rows_answer([*rows, {"failed": 1}])

    async def run():
        while len(refused) < 20:
            keys = [f"k{len(kinds) + n}" for n in range(100)]
            kinds.update({key: generator.choice(["plain", *tracers, "own headers", "broken hook"]) for key in keys})
            await add_all(keys)
        if runtime == "asyncio":
            await client.aclose()
        else:
            client.close()

    tracers, generator = {"sampled": SAMPLED, "unsampled": UNSAMPLED}, random.Random(0)
    store, kinds, traces, refused = serve(Store()), {}, {}, set()
    store.intercept = serve_only_first_line
    make_client = kvorum.AsyncClient if runtime == "asyncio" else kvorum.Client
    client = make_client(replace(store.config, call_headers=tenant_header))
    shop = client.keyspace()
    with ThreadPoolExecutor(32) as threads:
        asyncio.run(run())

    for request in store.requests:
        keys = [line["key"] for line in request["lines"]]
        in_order = [key for kind in tracers for key in keys if kinds[key] == kind]
        assert trace_of(request) == (traces[in_order[0]] if in_order else "")
        with_headers = [key for key in keys if kinds[key] == "own headers"]
        assert request["headers"].get_all("X-Tenant", []) == with_headers in ([], keys)
        assert "broken hook" not in map(kinds.get, keys)
    assert store.route_requests and not any(map(trace_of, store.route_requests))


def test_a_hook_may_return_none(start_node, connect):
    assert connect(replace(start_node(answer("ok get")).config, call_headers=lambda: None)).get("a").text == "5"


def test_a_call_takes_no_import_lock(start_node, monkeypatch):
    """A child that is forked while another thread has that lock would wait for ever."""
    node = start_node(answer("ok get"))
    with kvorum.Client(node.config) as client, traced() as trace:
        client.keyspace().get("a")
        with monkeypatch.context() as patch:
            patch.setattr("importlib._bootstrap._get_module_lock", None)
            client.keyspace().get("a")
    assert [trace_of(request) for request in node.requests] == [trace] * 2
