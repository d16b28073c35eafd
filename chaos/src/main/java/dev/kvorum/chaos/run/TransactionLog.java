package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.TransactionCall;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;

/** The transactions of all clients, and the newest value of each key that any has seen. */
final class TransactionLog {

  record Seen(String value, long version) {
    static final Seen MISSING = new Seen(TransactionCall.MISSING, 0);

    boolean isMissing() {
      return equals(MISSING);
    }
  }

  private final Queue<TransactionCall> calls = new ConcurrentLinkedQueue<>();
  private final ConcurrentMap<String, Seen> newest = new ConcurrentHashMap<>();

  void add(TransactionCall call) {
    calls.add(call);
  }

  List<TransactionCall> calls() {
    return List.copyOf(calls);
  }

  void saw(String key, Seen seen) {
    newest.merge(
        key,
        seen,
        (old, now) -> Long.compareUnsigned(now.version(), old.version()) > 0 ? now : old);
  }

  Seen newest(String key) {
    return newest.getOrDefault(key, Seen.MISSING);
  }
}
