package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import dev.kvorum.kvnode.shard.route.ScanMemory;
import dev.kvorum.kvnode.shard.route.Scanner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One page of a range of a leaderless keyspace, from all its shards. One replica sends its rows,
 * the others only compare them, and keys that differ are read by themselves. So each key is as
 * current as by a {@link QuorumRead}; a single replica may be old.
 *
 * @param withoutKeyspace the outcome if the map has no such keyspace
 */
record LeaderlessScan(
    CoordinatorContext context,
    Scanner scanner,
    ScanRequest request,
    ConsistencyLevel level,
    Supplier<Outcome.Refusal> withoutKeyspace,
    ReachedLimit reached)
    implements Request<List<ShardDescriptor>, ScanResult> {

  private static final byte[] NO_DIGEST = {};

  /** So many rows are looked at together at least, as most may be deleted. */
  private static final StepSize ROWS_MIN = new StepSize("first rows of a leaderless scan", 256, 1);

  private static final StepSize ROWS_MAX =
      new StepSize("later rows of a leaderless scan", 16 << 10, 1);

  /** Then the page ends, with or without rows, and the client gets a cursor. */
  private static final StepSize DELETED_MAX =
      new StepSize("deleted rows of a leaderless page", 16 << 10, 1);

  /** Keys of a page on which the replicas differ: each waits for a disk. */
  private static final StepSize REPAIRS_MAX = new StepSize("repairs for a leaderless page", 32, 1);

  private static final StepSize BYTES_MAX =
      new StepSize("later bytes of a leaderless scan", 1 << 20, 16);

  @Override
  public Attempt<ScanResult> send(List<ShardDescriptor> shards, int attempt, long deadlineNanos) {
    Optional<ScanResult> page =
        context
            .node()
            .local()
            .scanMemory()
            .gather(
                shards.getFirst().keyspace(),
                deadlineNanos,
                memory ->
                    scanner.page(
                        shards,
                        request,
                        (shard, part) -> scan(shard, part, memory, deadlineNanos)));
    return page.filter(found -> !(found instanceof ScanResult.Refused(Outcome.NoQuorum _)))
        .<Attempt<ScanResult>>map(found -> new Attempt.Done<>(found, true))
        .orElseGet(Attempt.NoLeader::new);
  }

  /** Goes on until there is a row, or deleted keys have taken too long. */
  private ShardScan scan(
      ShardDescriptor shard, ScanRequest part, ScanMemory.Reservation memory, long deadlineNanos) {
    KeyRange rest = part.range();
    // A listing drops all rows of a folder but one.
    int rowsMin = part.projection().hasFolders() ? 1 : ROWS_MIN.get();
    ScanRequest batch = part.with(Math.max(part.rowsMax(), rowsMin), part.bytesMax());
    int deleted = 0;
    long scanUntil = context.attemptUntil(deadlineNanos);
    while (!rest.isEmpty()) {
      long until = context.attemptUntil(deadlineNanos);
      Optional<RegisterPage> page = new ShardPage(shard, batch.within(rest), until).read(memory);
      if (page.isEmpty()) {
        return new ShardScan.Refused(new Outcome.NoQuorum(0, shard.votingNodes().size()));
      }
      KeyRange after = after(page.get().covered(), rest, part.direction());
      List<ScanResult.Row> rows = live(page.get());
      if (!rows.isEmpty()) {
        boolean isAll = after.isEmpty() && rows.size() <= part.rowsMax();
        return new ShardScan.Rows(
            shard.range(),
            rows.subList(0, Math.min(rows.size(), part.rowsMax())),
            isAll ? ShardScan.Rest.NOTHING : ShardScan.Rest.MORE);
      }
      deleted += page.get().rows().size();
      if (!after.isEmpty()
          && (deleted >= DELETED_MAX.get() || context.node().clock().nanos() - scanUntil >= 0)) {
        return new ShardScan.Deleted(shard.range(), page.get().rows().getLast().key());
      }
      rest = after;
      batch =
          batch.with(
              Math.min(2 * batch.rowsMax(), ROWS_MAX.get()),
              Math.min(2 * batch.bytesMax(), BYTES_MAX.get()));
    }
    return new ShardScan.Rows(shard.range(), List.of(), ShardScan.Rest.NOTHING);
  }

  private static int heapBytes(RegisterPage page) {
    int bytes = 0;
    for (RegisterPage.Row row : page.rows()) {
      bytes +=
          ScanResult.Row.OBJECT_BYTES
              + row.key().length
              + row.value().value().map(value -> value.length).orElse(0);
    }
    return bytes;
  }

  private static List<ScanResult.Row> live(RegisterPage page) {
    return page.rows().stream()
        .flatMap(
            row ->
                row.value().value().stream()
                    .map(value -> new ScanResult.Row(row.key(), value, row.value().version())))
        .toList();
  }

  /** The part of a range that a page doesn't cover. */
  static KeyRange after(KeyRange covered, KeyRange all, Direction direction) {
    return switch (direction) {
      case FORWARD ->
          Arrays.equals(covered.end(), all.end())
              ? NOTHING
              : new KeyRange(covered.end(), all.end());
      case REVERSE ->
          Arrays.equals(covered.start(), all.start())
              ? NOTHING
              : new KeyRange(all.start(), covered.start());
    };
  }

  private static final KeyRange NOTHING = new KeyRange(new byte[1], new byte[1]);

  /** The next rows of one shard, in one epoch. */
  private final class ShardPage {

    private final ShardDescriptor shard;
    private final ScanRequest part;
    private final long until;
    private final ReplicaNodes nodes;
    private final Comparator<byte[]> order;

    ShardPage(ShardDescriptor shard, ScanRequest part, long until) {
      this.shard = shard;
      this.part = part;
      this.until = until;
      nodes = ReplicaNodes.of(shard, context.node().self(), (int) shard.id());
      order = part.order();
    }

    /** Empty if too few replicas answer, or the memory is short. */
    Optional<RegisterPage> read(ScanMemory.Reservation memory) {
      var first = new Round<ReplicaReply>(nodes.voters(), 1);
      ReplicaRequest rows = compare(part.range(), level == ConsistencyLevel.ONE, NO_DIGEST);
      reached.note(context.calls().ask(first, _ -> rows, until));
      Optional<Map.Entry<Long, ReplicaReply>> answer =
          first.answers().entrySet().stream().findFirst();
      if (answer.isEmpty()
          || !(answer.get().getValue() instanceof ReplicaReply.Rows(var page))
          || !memory.add(heapBytes(page))) {
        return Optional.empty();
      }
      return level == ConsistencyLevel.ONE
          ? Optional.of(page)
          : confirmed(answer.get().getKey(), page);
    }

    private ReplicaRequest compare(KeyRange range, boolean alone, byte[] digest) {
      return new ReplicaRequest.Compare(
          shard.id(),
          shard.epoch(),
          alone,
          range,
          part.direction(),
          part.rowsMax(),
          part.bytesMax(),
          digest);
    }

    private Optional<RegisterPage> confirmed(long from, RegisterPage page) {
      List<Long> others = nodes.voters().stream().filter(node -> node != from).toList();
      var round = new Round<ReplicaReply>(others, nodes.majority() - 1);
      byte[] digest = page.digest();
      reached.note(context.calls().ask(round, _ -> compare(page.covered(), false, digest), until));
      if (!round.hasEnough()) {
        return Optional.empty();
      }
      List<RegisterPage> different = new ArrayList<>();
      for (ReplicaReply reply : round.answers().values()) {
        if (reply instanceof ReplicaReply.Rows(RegisterPage theirs)) {
          different.add(theirs);
        }
      }
      return different.isEmpty() ? Optional.of(page) : merged(page, different);
    }

    private Optional<RegisterPage> merged(RegisterPage page, List<RegisterPage> others) {
      KeyRange covered =
          others.stream().map(RegisterPage::covered).reduce(page.covered(), KeyRange::intersect);
      List<Map<byte[], RegisterValue>> pages =
          Stream.concat(Stream.of(page), others.stream()).map(this::byKey).toList();
      var keys = new TreeSet<>(order);
      pages.forEach(each -> keys.addAll(each.keySet()));
      List<RegisterPage.Row> rows = new ArrayList<>();
      int repairs = 0;
      for (byte[] key : keys) {
        if (covered.contains(key)) {
          Optional<RegisterValue> value = same(key, pages);
          if (value.isEmpty() && repairs++ < REPAIRS_MAX.get()) {
            value = QuorumRead.readOnce(context, key, shard, nodes, until);
          }
          if (value.isEmpty()) {
            return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(RegisterPage.firstOf(covered, part.direction(), rows));
          }
          rows.add(new RegisterPage.Row(key, value.get()));
        }
      }
      return Optional.of(new RegisterPage(covered, rows));
    }

    private Map<byte[], RegisterValue> byKey(RegisterPage page) {
      Map<byte[], RegisterValue> values = new TreeMap<>(order);
      page.rows().forEach(row -> values.put(row.key(), row.value()));
      return values;
    }

    /** A key's row in the first page, if all others have the same version. */
    private static Optional<RegisterValue> same(
        byte[] key, List<Map<byte[], RegisterValue>> pages) {
      RegisterValue first = pages.getFirst().getOrDefault(key, RegisterValue.NOTHING);
      return pages.stream()
              .map(each -> each.getOrDefault(key, RegisterValue.NOTHING))
              .allMatch(each -> each.version() == first.version())
          ? Optional.of(first)
          : Optional.empty();
    }
  }

  @Override
  public ScanResult timedOut() {
    return new ScanResult.Refused(reached.noQuorum(0, 0));
  }

  @Override
  public ScanResult withoutTarget() {
    return new ScanResult.Refused(withoutKeyspace.get());
  }
}
