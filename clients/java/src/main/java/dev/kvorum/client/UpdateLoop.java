package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.call.CallFailedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads a key, and writes its next value on the condition that it has not changed. The threads of
 * one client take turns at a key: otherwise those that have lost once pause ever longer, and
 * starve.
 */
final class UpdateLoop {
  private final KeyspaceCalls calls;
  private final Dispatcher dispatcher;
  private final KeyLocks locks = new KeyLocks();

  UpdateLoop(KeyspaceCalls calls, Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.calls = calls;
  }

  /**
   * Applies a function of text, unless that would write U+FFFD in place of bytes of the old value.
   */
  static byte[] nextText(Optional<Entry> old, Function<Optional<String>, String> next) {
    Optional<String> before = old.map(Entry::text);
    String after = next.apply(before);
    if (after.indexOf('\ufffd') >= 0
        && old.isPresent()
        && !Arrays.equals(old.get().value(), Operation.utf8(before.orElseThrow()))) {
      throw new NotDoneException(
          "update", new CallFailedException("the value is not UTF-8: update it as bytes"));
    }
    return Operation.utf8(after);
  }

  Entry run(byte[] key, Function<Optional<Entry>, byte[]> next, Option... options) {
    CallOptions checked =
        CallOptions.of("update", List.of(Option.Kind.TTL, Option.Kind.TIMEOUT), options);
    Begun begun = calls.begin("update", true, checked);
    Operation get = Operation.get(key);
    return locks
        .withLock(
            get.key(), begun.deadlineNanos(), () -> loop(get, next, begun.deadlineNanos(), options))
        .orElseThrow(
            () ->
                calls.failed(
                    begun,
                    0,
                    new CallFailedException(
                        "it has waited in vain for other threads that update the key")));
  }

  private Entry loop(
      Operation get,
      Function<Optional<Entry>, byte[]> next,
      long deadlineNanos,
      Option... options) {
    var backoff = new Backoff(deadlineNanos);
    Reply written;
    do {
      Optional<Entry> old = send(get, deadlineNanos).entry(get.key());
      if (old.isPresent() && !old.get().version().isKnown()) {
        throw new NotDoneException("update", new CallFailedException("a proxy removes the ETag"));
      }
      Operation put = Operation.put(get.key(), next.apply(old), Condition.unchanged(old), options);
      written = send(put, deadlineNanos);
      if (written.isSuccess()) {
        return Entry.of(put.key(), put.value(), written.newVersion());
      }
    } while (backoff.pause());
    throw written.notDone("the update of a key that others keep changing");
  }

  private Reply send(Operation operation, long deadlineNanos) {
    return dispatcher.run(
        operation, Begun.until(deadlineNanos, operation, calls.settings().callHeaders()));
  }
}
