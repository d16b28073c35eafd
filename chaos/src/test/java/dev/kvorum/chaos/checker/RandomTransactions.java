package dev.kvorum.chaos.checker;

import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/** Histories of transactions that ran one after the other, and damage to them. */
final class RandomTransactions {

  private RandomTransactions() {}

  /** Call i takes effect at time 2i, if at all. Neighbours overlap or touch. */
  static List<TransactionCall> sound(Random random, int count, int keys) {
    var store = new HashMap<String, String>();
    var calls = new ArrayList<TransactionCall>();
    for (int i = 0; i < count; i++) {
      var read = new HashMap<String, String>();
      var written = new HashMap<String, String>();
      for (int line = random.nextInt(3); line >= 0; line--) {
        String key = "k" + random.nextInt(keys);
        read.put(key, store.getOrDefault(key, TransactionCall.MISSING));
        if (random.nextBoolean()) {
          written.put(key, "v" + i);
        }
      }
      End end = random.nextInt(3) == 0 ? anyEnd(random) : End.COMMITTED;
      if (end == End.COMMITTED || (end == End.UNKNOWN && random.nextBoolean())) {
        store.putAll(written);
      }
      long began = 2L * i - random.nextInt(6);
      // A client may give up before its transaction takes effect.
      long ended = end == End.UNKNOWN ? began : 2L * i + random.nextInt(6);
      calls.add(new TransactionCall("t" + i, began, ended, end, read, written));
    }
    return calls;
  }

  /** Changes a value that one call has read, its time or its end. That may be harmless. */
  static void damage(Random random, List<TransactionCall> calls) {
    int index = random.nextInt(calls.size());
    TransactionCall call = calls.get(index);
    var read = new TreeMap<>(call.read());
    long shift = 0;
    End end = call.end();
    switch (random.nextInt(4)) {
      case 0 -> shift = random.nextInt(-12, 13);
      case 1 -> end = anyEnd(random);
      default -> {
        String key = List.copyOf(read.keySet()).get(random.nextInt(read.size()));
        TransactionCall other = calls.get(random.nextInt(calls.size()));
        read.put(
            key,
            random.nextInt(20) == 0
                ? "junk"
                : other.written().getOrDefault(key, TransactionCall.MISSING));
      }
    }
    calls.set(
        index,
        new TransactionCall(
            call.name(),
            call.beganAt() + shift,
            call.endedAt() + shift,
            end,
            read,
            call.written()));
  }

  private static End anyEnd(Random random) {
    return End.values()[random.nextInt(End.values().length)];
  }
}
