package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.run.TransactionLog.Seen;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Draws transactions, sends each once through a {@link Client}, and records how they end. */
final class TransactionClient {

  private static final int LINES_MAX = 4;

  private final Client client;
  private final Load load;
  private final TransactionLog log;
  private final SplittableRandom random;
  private final Map<String, Seen> seenHere = new HashMap<>();
  private long calls;

  TransactionClient(Client client, Load load, long seed, TransactionLog log) {
    this.client = client;
    this.load = load;
    this.log = log;
    this.random = new SplittableRandom(seed * 37 + client.id());
  }

  /** Sends the next transaction, and returns the number of its keys. */
  int sendNext() {
    if (random.nextInt(5) == 0) {
      String key = load.key(random.nextInt(load.keys()));
      sendSingle(random.nextBoolean() ? new BatchLine.Get(key) : put(key));
      return 1;
    }
    int size = Math.min(load.keys(), random.nextInt(2, LINES_MAX + 1));
    List<String> keys =
        random.ints(0, load.keys()).distinct().limit(size).mapToObj(load::key).toList();
    boolean onlyReads = random.nextInt(4) == 0;
    Map<String, String> headers = onlyReads ? Map.of() : client.idempotencyKey();
    var lines = new ArrayList<BatchLine>();
    for (String key : keys) {
      if (onlyReads) {
        lines.add(new BatchLine.Get(key));
      } else if (lines.isEmpty() || random.nextBoolean()) {
        lines.add(put(key));
      } else if (headers.isEmpty() && random.nextBoolean()) {
        // Not with an idempotency key: the gets of a repeat return later values.
        lines.add(new BatchLine.Get(key));
      } else {
        lines.add(new BatchLine.Check(key, expected(key)));
      }
    }
    long began = System.nanoTime();
    record(lines, began, client.askAtomically(lines, headers));
    return size;
  }

  Output sendSingle(BatchLine line) {
    long began = System.nanoTime();
    Output output = client.ask(line.key(), line.input());
    record(List.of(line), began, BatchOutcome.ofSingle(output));
    return output;
  }

  private BatchLine put(String key) {
    return new BatchLine.Put(key, expected(key), name());
  }

  /** Most conditions should hold, and some must fail. */
  private Seen expected(String key) {
    return random.nextInt(10) == 0 ? seenHere.getOrDefault(key, Seen.MISSING) : log.newest(key);
  }

  /** Of the call under way, which also writes it as its value. */
  private String name() {
    return "c" + client.id() + "-" + calls;
  }

  private void record(List<BatchLine> lines, long began, BatchOutcome outcome) {
    long ended = System.nanoTime();
    var read = new HashMap<String, String>();
    var written = new HashMap<String, String>();
    for (int i = 0; i < lines.size(); i++) {
      Output output = outcome.outputs().get(i);
      switch (lines.get(i)) {
        case BatchLine.Get(String key) -> {
          if (output instanceof Output.Found(String value, long version)) {
            read.put(key, value);
            saw(key, new Seen(value, version));
          } else if (output instanceof Output.NotFound) {
            read.put(key, TransactionCall.MISSING);
          }
        }
        case BatchLine.Check(String key, Seen expected) -> read.put(key, expected.value());
        case BatchLine.Put(String key, Seen expected, String value) -> {
          read.put(key, expected.value());
          written.put(key, value);
          if (output instanceof Output.Created(long version)) {
            saw(key, new Seen(value, version));
          } else if (output instanceof Output.Replaced(long version)) {
            saw(key, new Seen(value, version));
          }
        }
      }
    }
    log.add(new TransactionCall(name(), began, ended, outcome.end(), read, written));
    calls++;
  }

  private void saw(String key, Seen seen) {
    seenHere.put(key, seen);
    log.saw(key, seen);
  }
}
