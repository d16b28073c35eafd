package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.heap.TenantLedger;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.NodePressure;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last room for records of retries for the users that have few. A shard knows no users,
 * so the node that takes a write counts its record, and refuses it before it is sent. A repeat, and
 * the next write of a known writer, need no room and pass. Any thread.
 */
public final class RecordReserve {

  /** A user has few records up to this part of the share, or of a shard's table. */
  private static final int FEW_PART = 64;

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

  public RecordReserve(
      ClusterMap map, Router router, NodePressure pressure, HeapBudget heap, Clock clock) {
    this.map = map;
    this.router = router;
    this.pressure = pressure;
    this.clock = clock;
    account = heap.account(HeapShare.IDEMPOTENCY);
    held = heap.ledger("record-bytes");
    fewBytes = Math.min(account.limitBytes(), RecordSizes.TABLE_BYTES_MAX) / FEW_PART;
  }

  public Outcome.OfWrite write(
      String keyspace, Command command, long deadlineNanos, Supplier<Outcome.OfWrite> send) {
    return isCounted(command)
        ? sendCounted(
                keyspace,
                command,
                command.operationCount(),
                deadlineNanos,
                () -> List.of(send.get()))
            .getFirst()
        : send.get();
  }

  public List<Outcome.OfWrite> writeGroup(
      String keyspace, WriteGroup group, long deadlineNanos, Supplier<List<Outcome.OfWrite>> send) {
    return isCounted(group)
        ? sendCounted(keyspace, group, group.writes().size(), deadlineNanos, send)
        : send.get();
  }

  /** With a single user there is nobody to keep a reserve for. */
  private boolean isCounted(Command command) {
    return command.requestId().isPresent()
        && map.allows(FeatureLevel.RECORD_LOOKUPS)
        && map.state().filter(state -> state.access().users().size() > 1).isPresent()
        && !Requester.current().tenant().user().equals(Principal.ANONYMOUS.name());
  }

  private List<Outcome.OfWrite> sendCounted(
      String keyspace,
      Command command,
      int operations,
      long deadlineNanos,
      Supplier<List<Outcome.OfWrite>> send) {
    Optional<ShardDescriptor> shard = map.locate(keyspace, command.hash());
    if (shard.isEmpty()) {
      return send.get();
    }
    RequestId id = command.requestId().orElseThrow();
    RecentRequestIds ids = Objects.requireNonNullElseGet(recent, this::makeRecent);
    long hash = RecentRequestIds.hash(shard.get().id(), id);
    long minute = minuteOf(clock.nanos());
    int known = ids.operations(hash, minute);
    if (known >= operations) {
      ids.remember(hash, known, minute);
      return send.get();
    }
    Tenant tenant = Requester.current().tenant();
    long bytes =
        RecordSizes.bytes(id, operations) - (known == 0 ? 0 : RecordSizes.bytes(id, known));
    if (!tryBegin(tenant, shard.get(), bytes)) {
      // The first try may have gone through another node.
      return router.hasRecord(keyspace, new RecordLookup(command.hash(), id), deadlineNanos)
          ? send.get()
          : Collections.nCopies(operations, new Outcome.IdempotencyTableFull());
    }
    long keptBytes = 0;
    try {
      List<Outcome.OfWrite> outcomes = send.get();
      if (!outcomes.stream().allMatch(Outcome.Refusal.class::isInstance)) {
        ids.remember(hash, operations, minute);
        keptBytes = bytes;
      }
      return outcomes;
    } finally {
      end(tenant, bytes, keptBytes);
    }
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
    pendingBytes += bytes;
    held.add(tenant, bytes);
    return true;
  }

  private synchronized void end(Tenant tenant, long bytes, long keptBytes) {
    pendingBytes -= bytes;
    held.add(tenant, keptBytes - bytes);
    byMinute
        .computeIfAbsent(minuteOf(clock.nanos()), _ -> new HashMap<>())
        .merge(tenant, keptBytes, Long::sum);
  }

  /** Stops counting the records that the shards have dropped. */
  public synchronized void tick(long nowNanos) {
    var expired = byMinute.headMap(minuteOf(nowNanos - RecordSizes.KEPT.toNanos()));
    expired.values().forEach(added -> added.forEach((tenant, bytes) -> held.add(tenant, -bytes)));
    expired.clear();
  }

  private synchronized RecentRequestIds makeRecent() {
    RecentRequestIds made = recent;
    if (made == null) {
      int capacity = Math.toIntExact(account.limitBytes() / RecordSizes.SMALLEST_BYTES);
      account.add((long) capacity * Long.BYTES);
      made = new RecentRequestIds(capacity);
      recent = made;
    }
    return made;
  }

  private static long minuteOf(long nanos) {
    return Math.floorDiv(nanos, TimeUnit.MINUTES.toNanos(1));
  }
}
