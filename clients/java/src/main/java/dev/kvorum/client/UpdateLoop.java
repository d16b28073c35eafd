package dev.kvorum.client;

import static dev.kvorum.client.Condition.always;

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
  private static final int ATOMIC_BYTES_MAX = 1 << 20;

  private final KeyspaceCalls calls;
  private final Dispatcher dispatcher;
  private final KeyLocks locks = new KeyLocks();

  /** Once a node has said so, reads no longer ask for deadlines, and so they can be joined. */
  private volatile boolean clusterKeepsTtls;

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
      KeyRead read = read(get, deadlineNanos);
      Operation put = Operation.put(get.key(), next.apply(read.entry()), always(), options);
      written = write(read.ifUnchanged(put), deadlineNanos);
      if (written.isSuccess()) {
        return Entry.of(put.key(), put.value(), written.newVersion());
      }
    } while (backoff.pause());
    throw written.notDone("the update of a key that others keep changing");
  }

  private KeyRead read(Operation get, long deadlineNanos) {
    boolean isKnown = clusterKeepsTtls;
    Begun begun = begin(get, deadlineNanos);
    Reply reply = dispatcher.run(get, isKnown ? begun : KeyRead.askingForDeadline(begun));
    Optional<Entry> old = reply.entry(get.key());
    if (old.isPresent() && !old.get().version().isKnown()) {
      throw new NotDoneException("update", new CallFailedException("a proxy removes the ETag"));
    }
    if (reply.clusterKeepsTtls()) {
      clusterKeepsTtls = true;
    }
    return new KeyRead(old, reply, isKnown || reply.clusterKeepsTtls(), System.nanoTime());
  }

  /**
   * Only an atomic batch can check a deadline, and a request takes no TTL below a second. A value
   * that is too large for such a batch goes unchecked, and its TTL is rounded up.
   */
  private Reply write(Operation put, long deadlineNanos) {
    boolean needsBatch =
        put.condition().ifDeadline.isPresent() || put.options().has(Option.Kind.TIME_LEFT);
    if (!needsBatch || BatchLines.bytesMax(put) > ATOMIC_BYTES_MAX) {
      Operation alone = put.with(put.condition().withDeadline(Optional.empty()), put.options());
      return dispatcher.run(alone, begin(alone, deadlineNanos));
    }
    return AtomicCall.send(dispatcher, List.of(put), begin(put, deadlineNanos), CallOptions.NONE)
        .replies()
        .get(0);
  }

  private Begun begin(Operation operation, long deadlineNanos) {
    return Begun.until(deadlineNanos, operation, calls.settings().callHeaders());
  }
}
