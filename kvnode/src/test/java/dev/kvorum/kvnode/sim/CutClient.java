package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Makes cuts of the keyspace that the other clients write to, through any node, and compares each
 * with the order in which their writes were committed.
 */
final class CutClient {

  /** A release may be lost, and its views would block all later cuts of the run. */
  private static final int RELEASED_AGAIN = 3;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final Deque<Long> finished = new ArrayDeque<>();
  private boolean stopped;

  CutClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
  }

  void begin() {
    context
        .events()
        .after(
            random.nextLong(200 * EventQueue.MILLI),
            () -> {
              if (!stopped) {
                SimNode node = nodes.get(random.nextInt(nodes.size()));
                if (node.map().isPresent()) {
                  node.serveBackup(this::cut);
                }
                begin();
              }
            });
  }

  void stop() {
    stopped = true;
  }

  private void cut(BackupControl node) {
    long askedAt = context.history().keys().moment();
    Cut cut;
    try {
      cut = node.cut(List.of(ClusterState.DEFAULT_KEYSPACE));
    } catch (CutRefusedException e) {
      context.totals().count("cuts refused: " + e.reason());
      if (e.reason() == CutRefusedException.Reason.IN_USE) {
        List.copyOf(finished).forEach(node::release);
      }
      return;
    }
    context.trace().note("cuts", 0, cut.hashCode(), cut::toString);
    CutRows.read(node, cut, random.nextInt(1, 400))
        .ifPresent(found -> check(askedAt, found.rows()));
    finished.add(CutRows.id(cut));
    if (finished.size() > RELEASED_AGAIN) {
      finished.remove();
    }
    node.release(CutRows.id(cut));
  }

  private void check(long askedAt, List<BackupRow> rows) {
    Map<String, Long> all = new HashMap<>();
    for (BackupRow row : rows) {
      String key = new String(row.key(), StandardCharsets.UTF_8);
      SimFailure.check(all.put(key, row.version()) == null, "a cut has each key once", key);
    }
    Map<String, Long> shown = new HashMap<>();
    for (int i = 0; i < context.scenario().keys(); i++) {
      shown.put(SimClient.key(i), all.getOrDefault(SimClient.key(i), 0L));
    }
    context.history().keys().cutShows(askedAt, shown);
    context.totals().count("cuts checked");
  }
}
