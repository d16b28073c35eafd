package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.heap.TenantLedger;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.route.Router;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * When little room is left for the records of retries, keeps the rest for the users that have few.
 * A shard knows no users, so the node that takes a write counts its record, and refuses it before
 * it is sent. A repeat, and the next write of a known writer, need no room and pass. Any thread.
 */
final class UserRetryRecords implements WriteStage {

  /** A user has few records up to this part of the share, or of a shard's table. */
  private static final int FEW_PART = 64;

  private static final Outcome.Refusal FULL =
      new Outcome.IdempotencyTableFull(Limit.USER_RETRY_RECORDS);

  private final ClusterMap map;
  private final Router router;
  private final NodePressure pressure;
  private final Clock clock;
  private final HeapAccount account;
  private final TenantLedger held;
  private final long fewBytes;

  /** What was added to {@link #held} in each minute. */
  private final NavigableMap<Long, Map<Tenant, Long>> byMinute = new TreeMap<>();

  /** Of the writes under way, which no replica may have counted yet. */
  private long pendingBytes;

  /** Made when it is first needed. */
  private volatile @Nullable RecentRequestIds recent;

  UserRetryRecords(
      ClusterMap map, Router router, NodePressure pressure, HeapBudget heap, Clock clock) {
    this.map = map;
    this.router = router;
    this.pressure = pressure;
    this.clock = clock;
    account = heap.account(HeapShare.IDEMPOTENCY);
    held = heap.ledger("record-bytes");
    fewBytes = Math.min(account.limitBytes(), RecordSizes.TABLE_BYTES_MAX) / FEW_PART;
  }

  /**
   * Records outlive their requests by ten minutes. So the reserve is kept whenever the cluster has
   * other users, and not only while the node is shared: such a user may come later.
   */
  @Override
  public boolean counts(Write write) {
    return write.command().requestId().isPresent()
        && map.state().filter(state -> state.access().users().size() > 1).isPresent()
        && !Requester.current().tenant().user().equals(Principal.ANONYMOUS.name());
  }

  @Override
  public List<Outcome.OfWrite> admit(Write write, Function<Write, List<Outcome.OfWrite>> next) {
    Command command = write.command();
    int operations =
        command instanceof WriteGroup ? write.outcomeCount() : command.operationCount();
    Optional<ShardDescriptor> shard = map.locate(write.keyspace(), command.hash());
    if (shard.isEmpty()) {
      return next.apply(write);
    }
    RequestId id = command.requestId().orElseThrow();
    RecentRequestIds ids = Objects.requireNonNullElseGet(recent, this::makeRecent);
    long minute = minuteOf(clock.nanos());
    RecentRequestIds.Growth growth = ids.begin(shard.get().id(), id, operations, minute);
    if (growth.operations() == 0) {
      return next.apply(write);
    }
    Tenant tenant = Requester.current().tenant();
    long bytes =
        RecordSizes.bytes(id, growth.operations())
            - (growth.isNew() ? 0 : RecordSizes.bytes(id, 0));
    if (!tryBegin(tenant, shard.get(), bytes)) {
      // The first try may have gone through another node.
      BitSet recorded =
          router.recordedWrites(write.keyspace(), RecordLookup.of(command), write.deadlineNanos());
      if (!growth.isNew() || recorded.cardinality() < write.outcomeCount()) {
        return sendOnly(recorded, write, next);
      }
      begin(tenant, bytes); // a writer that stays is counted again
    }
    long keptBytes = 0;
    try {
      List<Outcome.OfWrite> outcomes = next.apply(write);
      if (!outcomes.stream().allMatch(Outcome.Refusal.class::isInstance)) {
        ids.grow(shard.get().id(), id, growth, minute);
        keptBytes = bytes;
      }
      return outcomes;
    } finally {
      end(tenant, bytes, keptBytes);
    }
  }

  /**
   * @param allowed the positions of the writes that need no room; the others are refused
   */
  private static List<Outcome.OfWrite> sendOnly(
      BitSet allowed, Write write, Function<Write, List<Outcome.OfWrite>> next) {
    int[] positions = IntStream.range(0, write.outcomeCount()).filter(allowed::get).toArray();
    if (positions.length == 0) {
      return write.refused(FULL);
    }
    if (!(write.command() instanceof WriteGroup group)) {
      return next.apply(write);
    }
    var some =
        new WriteGroup(
            IntStream.of(positions).mapToObj(group.writes()::get).toList(), group.writer());
    Iterator<Outcome.OfWrite> answers = next.apply(write.with(some)).iterator();
    List<Outcome.OfWrite> outcomes = new ArrayList<>(write.refused(FULL));
    IntStream.of(positions).forEach(position -> outcomes.set(position, answers.next()));
    return outcomes;
  }

  private synchronized boolean tryBegin(Tenant tenant, ShardDescriptor shard, long bytes) {
    long userBytes = held.ofUser(tenant.user()) + bytes;
    // The shard's other nodes may have as much under way.
    long comingBytes = (pendingBytes + bytes) * shard.replicas().size();
    if (userBytes > fewBytes
        && pressure.isShortOfRecords(shard, userBytes, comingBytes)
        && !held.isUserOutweighed(tenant.user())) {
      return false;
    }
    begin(tenant, bytes);
    return true;
  }

  private synchronized void begin(Tenant tenant, long bytes) {
    pendingBytes += bytes;
    held.add(tenant, bytes);
  }

  private synchronized void end(Tenant tenant, long bytes, long keptBytes) {
    pendingBytes -= bytes;
    held.add(tenant, keptBytes - bytes);
    byMinute
        .computeIfAbsent(minuteOf(clock.nanos()), _ -> new HashMap<>())
        .merge(tenant, keptBytes, Long::sum);
  }

  /** Stops counting the records that the shards have dropped. */
  synchronized void tick(long nowNanos) {
    var expired = byMinute.headMap(minuteOf(nowNanos - RecordSizes.KEPT.toNanos()));
    expired.values().forEach(added -> added.forEach((tenant, bytes) -> held.add(tenant, -bytes)));
    expired.clear();
  }

  private synchronized RecentRequestIds makeRecent() {
    RecentRequestIds made = recent;
    if (made == null) {
      int capacity = Math.toIntExact(account.limitBytes() / RecordSizes.SMALLEST_BYTES);
      account.add((long) capacity * RecentRequestIds.SLOT_BYTES);
      made = new RecentRequestIds(capacity);
      recent = made;
    }
    return made;
  }

  private static long minuteOf(long nanos) {
    return Math.floorDiv(nanos, TimeUnit.MINUTES.toNanos(1));
  }
}
