package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.IncrementChain;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ChangeSequences;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads each of its cuts both whole and as an increment. The chain must give the same rows. */
public final class IncrementClient {
  private static final int RELEASED_AGAIN = 4;

  private record Link(CutKeyspace keyspace, List<BackupRow> rows) {}

  private final SimContext context;
  private final List<SimNode> nodes;
  private final ChangeSequences sequences;
  private final SplittableRandom random;

  /** The newest first; the last has all keys. */
  private List<Link> chain = List.of();

  private long busyUntil;

  public IncrementClient(
      SimContext context, List<SimNode> nodes, ChangeSequences sequences, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.sequences = sequences;
    this.random = random;
  }

  public void begin() {
    context.events().after(random.nextLong(50 * MILLI << random.nextInt(5)), this::next);
  }

  private void next() {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    if (node.map().isPresent() && context.now() >= busyUntil) {
      busyUntil = context.now() + SECOND;
      node.serveAdmin(
          core -> {
            increment(core.backups());
            busyUntil = 0;
          });
    }
    if (context.hasRequests()) {
      begin();
    }
  }

  private void increment(BackupControl node) {
    List<Link> before = chain;
    Cut cut;
    try {
      cut = node.cutForIncrement(List.of(ClusterState.DEFAULT_KEYSPACE));
    } catch (CutRefusedException e) {
      context.totals().count("increments refused: " + e.reason());
      if (e.reason() == CutRefusedException.Reason.IN_USE) { // of a node that has died
        context.history().keys().cuts().reversed().stream()
            .limit(RELEASED_AGAIN)
            .toList()
            .forEach(node::release);
      }
      return;
    }
    int pageBytes = random.nextInt(100, 2000);
    CutRows.read(node, cut, pageBytes).ifPresent(whole -> follow(node, cut, whole.rows(), before));
    node.release(CutRows.id(cut));
  }

  private void follow(BackupControl node, Cut cut, List<BackupRow> whole, List<Link> before) {
    sequences.cutHas(whole);
    CutKeyspace keyspace = cut.keyspaces().getFirst();
    Optional<CutRows> changes =
        before.isEmpty() || !before.getFirst().keyspace().keepsRenewals()
            ? Optional.empty()
            : CutRows.read(
                node, cut, random.nextInt(1, 1000), before.getFirst().keyspace().positions());
    if (changes.isEmpty()) {
      chain = List.of(new Link(keyspace, whole));
      context.totals().count("increments written whole");
      return;
    }
    chain =
        Stream.concat(Stream.of(new Link(keyspace, changes.get().rows())), before.stream())
            .toList();
    Set<String> expected = texts(whole, keyspace);
    Set<String> found = texts(restore(chain), keyspace);
    SimFailure.check(
        found.equals(expected),
        "a chain of increments has the rows of a full backup",
        found.stream().filter(row -> !expected.contains(row)).toList(),
        expected.stream().filter(row -> !found.contains(row)).toList());
    boolean isReshaped = !ranges(keyspace).equals(ranges(before.getFirst().keyspace()));
    context
        .totals()
        .count(isReshaped ? "increments across a split or merge" : "increments checked");
  }

  private static List<HashRange> ranges(CutKeyspace keyspace) {
    return keyspace.shards().stream().map(CutShard::range).toList();
  }

  private static List<BackupRow> restore(List<Link> links) {
    List<Link> increments = links.subList(0, links.size() - 1);
    var chain =
        new IncrementChain(
            links.getFirst().keyspace(),
            increments.stream().mapToLong(link -> link.rows().size()).sum());
    List<BackupRow> rows = new ArrayList<>();
    increments.forEach(link -> rows.addAll(chain.changesOf(link.keyspace()).apply(link.rows())));
    rows.addAll(chain.restOf(links.getLast().keyspace()).apply(links.getLast().rows()));
    return rows;
  }

  /**
   * Leaves out keys that live for one more millisecond, as a cut shows those that only a lock has
   * kept.
   */
  private static Set<String> texts(List<BackupRow> rows, CutKeyspace keyspace) {
    Set<String> texts = new TreeSet<>();
    for (BackupRow row : rows) {
      int hash = PartitionKey.hash(row.key());
      CutShard shard =
          keyspace.shards().stream()
              .filter(each -> each.range().contains(hash))
              .findFirst()
              .orElseThrow();
      String text =
          "%s %d %x %d"
              .formatted(
                  new String(row.key(), StandardCharsets.UTF_8),
                  row.version(),
                  Arrays.hashCode(row.value()),
                  row.expiresAtMillis());
      if (row.expiresAtMillis() != shard.stampMillis() + shard.wallAheadMillis() + 1) {
        SimFailure.check(texts.add(text), "a restore loads each key once", text);
      }
    }
    return texts;
  }
}
