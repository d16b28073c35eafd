package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Counts in several keys at once by atomic batches: reads them, and writes the next number to all
 * on the condition that one of them is unchanged. Checks that all keys always have the same number,
 * and that each number is written once.
 */
public final class BatchClient {

  private static final String PREFIX = "{batch";
  private static final int GROUPS = 2;
  private static final int KEYS = 4;

  /** The clients' common knowledge of the counters. */
  public static final class Counters {

    /** By group: the highest number whose batch was acknowledged. */
    private final Map<Integer, Long> acknowledged = new HashMap<>();

    private final Set<String> written = new HashSet<>();
  }

  /**
   * The reads of a batch.
   *
   * @param versions of the keys, 0 for missing ones
   */
  private record Seen(long number, List<Long> versions) {}

  private final SimContext context;
  private final WriteSender sender;
  private final Counters counters;
  private final SplittableRandom random;
  private int batches;
  private boolean stopped;

  public BatchClient(
      SimContext context, WriteSender sender, Counters counters, SplittableRandom random) {
    this.context = context;
    this.sender = sender;
    this.counters = counters;
    this.random = random;
  }

  /** Whether a key belongs to a counter, whose history only these clients check. */
  public static boolean isCounter(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  public void begin() {
    context.events().after(random.nextLong(500 * MILLI), this::read);
  }

  public void stop() {
    stopped = true;
  }

  private void read() {
    if (stopped) {
      return;
    }
    int group = random.nextInt(GROUPS);
    long atLeast = counters.acknowledged.getOrDefault(group, 0L);
    List<Transaction.Op> reads = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      reads.add(new Transaction.Get(key(group, i)));
    }
    sender.write(
        new Transaction(reads, Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Committed(List<Outcome> found)) {
            Seen seen = seen(found);
            SimFailure.check(
                seen.number() >= atLeast, "an acknowledged batch is read", group, seen, atLeast);
            context.totals().count("batches read");
            increment(group, seen);
          } else {
            begin();
          }
        });
  }

  private static Seen seen(List<Outcome> found) {
    List<Long> versions = new ArrayList<>();
    Set<Long> numbers = new HashSet<>();
    for (Outcome outcome : found) {
      switch (outcome) {
        case Outcome.Found value -> {
          versions.add(value.version());
          numbers.add(Long.parseLong(new String(value.value(), StandardCharsets.UTF_8)));
        }
        case Outcome.Missing _ -> {
          versions.add(0L);
          numbers.add(0L);
        }
        default -> throw new SimFailure("a read in a batch ends like this: " + outcome);
      }
    }
    SimFailure.check(numbers.size() == 1, "a batch is seen whole", numbers);
    return new Seen(numbers.iterator().next(), versions);
  }

  private void increment(int group, Seen seen) {
    long next = seen.number() + 1;
    int unchanged = random.nextInt(KEYS);
    long version = seen.versions().get(unchanged);
    List<Transaction.Op> operations = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      operations.add(
          new Command.Put(
              key(group, i),
              SimClient.bytes(Long.toString(next)),
              Condition.ALWAYS,
              Optional.empty()));
    }
    operations.add(
        random.nextInt(KEYS + 1),
        new Transaction.Check(
            key(group, unchanged),
            version == 0 ? new Condition.Absent() : new Condition.VersionIs(version)));
    Optional<RequestId> name =
        random.nextBoolean()
            ? Optional.of(new IdempotencyKey(SimClient.bytes(sender.client() + "-" + ++batches)))
            : Optional.empty();
    sender.write(
        new Transaction(operations, name),
        outcome -> {
          if (outcome instanceof Outcome.Committed) {
            SimFailure.check(
                counters.written.add(group + " " + next),
                "a number is written by one batch",
                group,
                next);
            counters.acknowledged.merge(group, next, Math::max);
            context.totals().count("batches committed");
          } else if (outcome instanceof Outcome.NotCommitted) {
            context.totals().count("batches refused");
          }
          begin();
        });
  }

  private static byte[] key(int group, int number) {
    return SimClient.bytes(PREFIX + group + "}" + number);
  }
}
