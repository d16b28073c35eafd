package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.LifetimeChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Writes keys that live from a second to years, and shows their reads to a {@link LifetimeChecker}.
 */
public final class LifetimeClient {

  private static final String PREFIX = "life";

  private static final List<Duration> TTLS_MAX =
      List.of(
          Duration.ofSeconds(20),
          Duration.ofHours(2),
          Duration.ofDays(10),
          Duration.ofDays(100),
          Duration.ofDays(1_000));

  private final SimContext context;
  private final List<SimNode> nodes;
  private final LifetimeChecker checker;
  private final SplittableRandom random;
  private final WriteSender sender;

  /** The acknowledged keys that no read has missed yet. */
  private final List<String> keys = new ArrayList<>();

  private int written;
  private boolean isResting;

  public LifetimeClient(SimContext context, List<SimNode> nodes, LifetimeChecker checker) {
    this.context = context;
    this.nodes = nodes;
    this.checker = checker;
    random = context.scenario().random("lifetimes");
    sender =
        new WriteSender("lifetimes", ClusterState.DEFAULT_KEYSPACE, context, nodes, random.split());
  }

  public static boolean isOwnKey(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  /** Sends requests from now on, whatever happens to the cluster. */
  public void begin() {
    if (!isResting) {
      if (keys.isEmpty() || random.nextInt(4) == 0) {
        write();
      } else {
        read(someNode(), keys.get(random.nextInt(keys.size())), _ -> {});
      }
    }
    context.events().after(random.nextLong(300 * MILLI), this::begin);
  }

  /** Decides anew whether to send requests: shards must also keep time while nobody uses them. */
  public void restOrResume() {
    isResting = random.nextInt(3) == 0;
  }

  public void write() {
    String key = PREFIX + written++;
    long ttl = random.nextLong(1_000, TTLS_MAX.get(random.nextInt(TTLS_MAX.size())).toMillis());
    long sentAt = checker.now();
    checker.sent(key, ttl);
    byte[] bytes = SimClient.bytes(key);
    sender.write(
        new Command.Put(bytes, bytes, OptionalLong.of(ttl), Condition.ALWAYS, Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Created) {
            checker.acknowledged(key, sentAt);
            keys.add(key);
          }
        });
  }

  /** Reads each key once, and doesn't wait for the answers. */
  public void readAll() {
    List.copyOf(keys).forEach(key -> read(someNode(), key, _ -> {}));
  }

  /** Checks how long each key has left. A key leaves the returned list when it is checked. */
  public List<String> checkAll() {
    List<String> unchecked = new ArrayList<>(keys);
    List.copyOf(keys).forEach(key -> check(key, unchecked));
    return unchecked;
  }

  private void check(String key, List<String> unchecked) {
    long sentAt = checker.now();
    SimNode node = someNode();
    read(
        node,
        key,
        outcome -> {
          if (outcome instanceof Outcome.Refusal) {
            context.events().after(100 * MILLI, () -> check(key, unchecked));
            return;
          }
          if (outcome instanceof Outcome.Found found) {
            checker.hasLeft(key, node, sentAt, found.ttlMillis().orElseThrow());
          }
          unchecked.remove(key);
        });
  }

  private SimNode someNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void read(SimNode node, String key, Consumer<Outcome.OfRead> end) {
    Consistency consistency =
        random.nextBoolean() ? Consistency.LINEARIZABLE : new Consistency.Lease();
    long sentAt = checker.now();
    node.serve(
        store -> {
          Outcome.OfRead outcome =
              store.read(
                  ClusterState.DEFAULT_KEYSPACE,
                  SimClient.bytes(key),
                  consistency,
                  node.clock().nanos() + SimClient.DEADLINE_NANOS);
          context
              .trace()
              .note(
                  "life",
                  node.ordinal(),
                  key.hashCode(),
                  () -> "n%d %s %s %s".formatted(node.ordinal(), consistency, key, outcome));
          checker.read(key, sentAt, outcome);
          if (outcome instanceof Outcome.Missing) {
            keys.remove(key);
          }
          end.accept(outcome);
        });
  }
}
