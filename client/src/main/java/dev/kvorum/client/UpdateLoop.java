package dev.kvorum.client;

import dev.kvorum.client.KeyspaceCalls.Begun;
import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.call.CallFailedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads a key, and writes its next value on the condition that it has not changed. */
final class UpdateLoop {
  private UpdateLoop() {}

  static Entry run(
      KeyspaceCalls calls, byte[] key, Function<Optional<Entry>, byte[]> next, Option... options) {
    CallOptions checked =
        CallOptions.of("update", List.of(Option.Kind.TTL, Option.Kind.TIMEOUT), options);
    long deadlineNanos = calls.begin("update", true, checked).deadlineNanos();
    var backoff = new Backoff(deadlineNanos);
    Operation get = Operation.get(key);
    Reply written;
    do {
      Optional<Entry> old = run(calls, get, deadlineNanos).entry(get.key());
      if (old.isPresent() && !old.get().version().isKnown()) {
        throw new NotDoneException("update", new CallFailedException("a proxy removes the ETag"));
      }
      Operation put = Operation.put(key, next.apply(old), Condition.unchanged(old), options);
      written = run(calls, put, deadlineNanos);
      if (written.isSuccess()) {
        return Entry.of(put.key(), put.value(), written.newVersion());
      }
    } while (backoff.pause());
    throw written.notDone("the update of a key that others keep changing");
  }

  private static Reply run(KeyspaceCalls calls, Operation operation, long deadlineNanos) {
    return calls.run(
        operation,
        new Begun(operation.type().word, operation.isWrite(), System.nanoTime(), deadlineNanos));
  }
}
