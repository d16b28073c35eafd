"""An exception of a signal handler reaches the application, and leaves the client usable and no lock behind."""

import _thread
import functools
import gc
import itertools
import random
import signal
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest
from conftest import answer, handling, wait_until
from store import Store

import kvorum

# An interrupt may drop a socket or a coroutine that was just made. The garbage collector then closes it.
pytestmark = pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:coroutine .* was never awaited")

# Python takes an IndexError or a StopIteration for the end of a loop, in any code.
CLASSES = [
    *(KeyboardInterrupt, Exception, TimeoutError, OSError, BlockingIOError, InterruptedError),
    *(ValueError, KeyError, AttributeError, RuntimeError, kvorum.ConditionFailedError),
]


def get(shop):
    assert shop.get("mine").text == "my value"


def put(shop):
    shop.put("other", "")


def lock(shop):
    with shop.lock("lock", ttl=600, wait=0):
        pass


def transact(shop):
    shop.transact(lambda transaction: transaction.put("other", transaction.get("mine")))


CALLS = pytest.mark.parametrize("call", [get, put, lock, transact])


@pytest.fixture
def store(serve):
    """The garbage collector waits until the end, because Python drops an exception that comes during a finalizer."""
    gc.disable()
    yield serve(Store())
    gc.enable()
    gc.collect()


@pytest.fixture
def shop(store):
    """With a single place for calls, the loss of one place shows."""
    with kvorum.Client(replace(store.config, max_calls=1)) as client:
        client.keyspace().put("mine", "my value")
        yield client.keyspace()


def interrupt_at(step, interrupt, call):
    """Raises the interrupt at one of the steps at which Python runs handlers. Returns whether the call got so far.

    These steps are the start of a function, and the return from a function that is written in C. The start of
    `Lock.__exit__` has its own test.
    """
    steps = itertools.count()

    def handler(frame, event, _):
        is_step = event == "c_return" or (event == "call" and frame.f_code is not kvorum.Lock.__exit__.__code__)
        if is_step and frame.f_globals["__name__"] != __name__ and next(steps) == step:
            raise interrupt

    try:
        sys.setprofile(handler)
        call()
    except BaseException as error:
        assert error is interrupt
        return True
    finally:
        sys.setprofile(None)
    assert next(steps) <= step, f"the interrupt was swallowed: {traceback.format_exception(interrupt)}"
    return False


@CALLS
def test_an_interrupt_at_each_step_reaches_the_application(call, shop, store):
    generator = random.Random(0)
    for step in itertools.count():
        was_interrupted = interrupt_at(step, generator.choice(CLASSES)(), lambda: call(shop))
        assert "lock" not in store.entries
        get(shop)
        if not was_interrupted:
            break
    assert step > 100


@CALLS
def test_signals_at_random_moments_reach_the_application(call, shop, store):
    def handler(*_):
        if armed:
            raised.append(armed.pop())
            raise raised[0]

    generator, armed, interrupts = random.Random(0), [], []
    with handling(signal.SIGALRM, handler):
        while len(interrupts) < 300:
            raised, caught = [], []
            try:
                armed.append(generator.choice(CLASSES)())
                signal.setitimer(signal.ITIMER_REAL, 10 ** generator.uniform(-5, -2))
                if call is lock:  # see the test for the start of __exit__
                    with shop.lock(f"lock{len(interrupts)}", ttl=10):
                        pass
                else:
                    call(shop)
                armed.clear()
            except BaseException as error:
                armed.clear()
                caught.append(error)
            assert caught == raised, [traceback.format_exception(each) for each in raised]
            interrupts += raised
        signal.setitimer(signal.ITIMER_REAL, 0)
    get(shop)
    wait_until(lambda: not any(key.startswith("lock") for key in store.entries.copy()))


def test_an_interrupt_of_one_joined_call_spares_the_others(store):
    def count(key):
        for expected in itertools.count(1):
            assert shop.add(key) == expected
            if is_done:
                return

    def has_batches():
        return sum(request["method"] == "POST" for request in store.requests) > 100

    generator, is_done = random.Random(0), False
    with kvorum.Client(store.config) as client, ThreadPoolExecutor(8) as threads:
        shop = client.keyspace()
        counters = threads.map(count, "abcdefgh")
        try:
            while not has_batches():
                for step in range(150):
                    interrupt_at(step, generator.choice(CLASSES)(), lambda: put(shop))
        finally:
            is_done = True
        list(counters)


def test_a_lock_is_released_if_an_interrupt_hits_the_start_of_exit(shop, store):
    def handler(frame, event, _):
        if frame.f_code is kvorum.Lock.__exit__.__code__:
            raise TimeoutError

    with pytest.raises(TimeoutError), shop.lock("lock", ttl=10) as held:
        sys.setprofile(handler)
    wait_until(lambda: "lock" not in store.entries)
    assert not held.held


def test_a_lock_that_is_entered_by_hand_is_renewed(shop, store):
    held = shop.lock("lock", ttl=10)
    assert hasattr(held, "__exit__")
    held.__enter__()
    wait_until(lambda: store.requests[-1]["method"] != "PUT")
    assert store.requests[-1]["method"] == "PATCH"
    held.__exit__(None, None, None)


def test_a_lock_without_a_thread_for_its_renewals_is_released(shop, store, monkeypatch):
    def refuse(*_):
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(_thread, "start_new_thread", refuse)
    with pytest.raises(RuntimeError, match="thread"):
        lock(shop)
    assert "lock" not in store.entries


def plain_handler(number, frame):
    raise TimeoutError


def forgetful_handler(number, frame):
    del number, frame
    raise TimeoutError


def nested_handler(*arguments):
    forgetful_handler(*arguments)


@pytest.mark.parametrize("is_wrapped", [False, True])
@pytest.mark.parametrize("handler", [plain_handler, forgetful_handler, functools.partial(nested_handler)])
def test_an_interrupted_transaction_does_not_run_again(handler, is_wrapped, shop, store):
    def function(transaction):
        transaction.put("result", transaction.get("mine") + (transaction.get("other") or b""))
        if "other" not in store.entries:
            put(shop)
            try:
                signal.raise_signal(signal.SIGALRM)
            except TimeoutError as error:
                if is_wrapped:
                    raise OSError("the work has failed") from error
                raise

    with handling(signal.SIGALRM, handler), pytest.raises(OSError):
        shop.transact(function)
    assert "result" not in store.entries


def test_the_client_repeats_requests_while_the_application_handles_an_interrupt(start_node):
    node = start_node(answer("no HTTP"), answer("ok put"))
    with handling(signal.SIGALRM, plain_handler), kvorum.Client(node.config) as client:
        try:
            signal.raise_signal(signal.SIGALRM)
        except TimeoutError:
            put(client.keyspace())
    assert len(node.requests) == 2


def test_an_interrupted_watch_resumes(start_node):
    def alarm_in_silence():
        signal.setitimer(signal.ITIMER_REAL, 0.01)
        return "silence"

    node = start_node(answer("change"), alarm_in_silence, answer("ok watch"))
    with (
        handling(signal.SIGALRM, plain_handler),
        kvorum.Client(node.config) as client,
        client.keyspace().watch(since="c0") as events,
    ):
        assert next(events).key == "a"
        with pytest.raises(TimeoutError):
            next(events)
        assert next(events).key == "end"
