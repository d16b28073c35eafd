package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory.Seen;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes cuts of the keyspace that the other clients write to, through any node, and compares each
 * with the order in which their writes were committed.
 */
public final class CutClient {

  /**
   * The views of a cut whose node has died, or whose release is lost, would block all later cuts.
   */
  private static final int RELEASED_AGAIN = 4;

  private static final String PREFIX = "cut";
  private static final int OWN_KEYS = 16;

  private final SimContext context;
  private final WriteSender sender;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final Deque<Long> finished = new ArrayDeque<>();
  private long cutAtNanos;

  /** Cuts at the same time refuse each other, so the next one waits, unless this one takes long. */
  private long busyUntil;

  private boolean stopped;

  public CutClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    sender = new WriteSender("cuts", ClusterState.DEFAULT_KEYSPACE, context, nodes, random.split());
  }

  public void begin() {
    cutLater();
    writeLater();
  }

  /** It waits for no answer: the other clients soon all wait for shards that hold their writes. */
  private void writeLater() {
    context
        .events()
        .after(
            random.nextLong(30 * EventQueue.MILLI),
            () -> {
              if (!stopped && context.now() < context.scenario().cutsUntilNanos()) {
                byte[] key = SimClient.bytes(ownKey(random.nextInt(OWN_KEYS)));
                sender.write(
                    new Command.Put(key, new byte[0], Condition.ALWAYS, Optional.empty()), _ -> {});
                writeLater();
              }
            });
  }

  public static boolean isOwnKey(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  private static String ownKey(int number) {
    return PREFIX + number;
  }

  private void cutLater() {
    context
        .events()
        .after(
            random.nextLong(40 * EventQueue.MILLI),
            () -> {
              if (!stopped
                  && context.now() < context.scenario().cutsUntilNanos() + EventQueue.SECOND) {
                SimNode node = nodes.get(random.nextInt(nodes.size()));
                if (node.map().isPresent() && context.now() >= busyUntil) {
                  busyUntil = context.now() + WriteHold.NANOS_MAX;
                  node.serveAdmin(
                      core -> {
                        cut(core.backups());
                        busyUntil = 0;
                      });
                }
                cutLater();
              }
            });
  }

  public void stop() {
    stopped = true;
  }

  private void cut(BackupControl node) {
    long askedAt = context.history().keys().moment();
    long began = context.now();
    Cut cut;
    try {
      cut = node.cut(random.nextBoolean() ? List.of() : List.of(ClusterState.DEFAULT_KEYSPACE));
    } catch (CutRefusedException e) {
      context.totals().count("cuts refused: " + e.reason());
      if (e.reason() == CutRefusedException.Reason.IN_USE) {
        releaseStale(node);
      }
      return;
    }
    cutAtNanos = context.now();
    context.trace().note("cuts", 0, cut.hashCode(), cut::toString);
    cut.keyspaces()
        .getFirst()
        .shards()
        .forEach(view -> context.history().keys().cutHasView(CutRows.id(cut), view));
    CutRows.read(node, cut, random.nextInt(1, 400))
        .ifPresent(
            found -> {
              check(cut, askedAt, found.rows());
              checkTransactions(began, found.rows());
            });
    finished.add(CutRows.id(cut));
    if (finished.size() > RELEASED_AGAIN) {
      finished.remove();
    }
    node.release(CutRows.id(cut));
  }

  private void releaseStale(BackupControl node) {
    if (context.now() - cutAtNanos > EventQueue.SECOND) {
      cutAtNanos = context.now();
      Stream.concat(
              finished.stream(),
              context.history().keys().cuts().reversed().stream().limit(RELEASED_AGAIN))
          .toList()
          .forEach(node::release);
    }
  }

  private void checkTransactions(long began, List<BackupRow> rows) {
    if (context.scenario().has(Feature.TRANSACTIONS)) {
      Map<String, Seen> all = new HashMap<>();
      rows.forEach(
          row ->
              all.put(
                  new String(row.key(), StandardCharsets.UTF_8),
                  Seen.of(row.value(), row.version())));
      context.history().keys().transactions().readAll("a cut", began, context.now(), all);
    }
  }

  private void check(Cut cut, long askedAt, List<BackupRow> rows) {
    Map<String, Long> all = new HashMap<>();
    for (BackupRow row : rows) {
      String key = new String(row.key(), StandardCharsets.UTF_8);
      SimFailure.check(all.put(key, row.version()) == null, "a cut has each key once", key);
    }
    Map<String, Long> shown = new HashMap<>();
    Stream.concat(
            IntStream.range(0, context.scenario().keys()).mapToObj(SimClient::key),
            IntStream.range(0, OWN_KEYS).mapToObj(CutClient::ownKey))
        .forEach(key -> shown.put(key, all.getOrDefault(key, 0L)));
    context.history().keys().cutShows(CutRows.id(cut), askedAt, shown);
    context.totals().count("cuts checked");
  }
}
