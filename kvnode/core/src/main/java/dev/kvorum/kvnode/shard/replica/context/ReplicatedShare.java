package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.RecordSizes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A share of the heap that a committed write takes on every replica of its shard. A follower can't
 * refuse such a write, so the leader checks the room of all their nodes. Thread-safe.
 *
 * <p>Between two reports another node is assumed to grow as this one does.
 */
public final class ReplicatedShare {
  private static final System.Logger LOG = System.getLogger(ReplicatedShare.class.getName());
  private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();

  /** A replica leaves this part of its own size free, so that smaller replicas can still grow. */
  private static final int HEADROOM_PART = 8;

  /** A keyspace leaves this part of its idempotency records' size free for the other keyspaces. */
  private static final int KEYSPACE_HEADROOM_PART = 3;

  /** A user leaves more than a replica does, and more than one of several keyspaces. */
  private static final int USER_HEADROOM_PART = 4;

  private static final int USER_HEADROOM_PART_AMONG_KEYSPACES = 2;

  /** A report is outdated when this node has grown by this part of the reported room. */
  private static final int OUTDATED_PART = 8;

  private final HeapShare share;
  private final HeapBudget budget;
  private final HeapAccount account;
  private final ClusterMap map;
  private final Clock clock;
  private final Set<Part> parts = ConcurrentHashMap.newKeySet();
  private final Map<Long, PeerRoom> peers = new ConcurrentHashMap<>();
  private volatile long nextWarningNanos;

  /**
   * @param usedHereBytes of this node when the other one had this room
   */
  private record PeerRoom(long freeBytes, long limitBytes, long usedHereBytes) {}

  public enum Verdict {
    FITS,
    /** Requests in flight have borrowed the room. */
    BUSY,
    FULL
  }

  ReplicatedShare(HeapShare share, HeapBudget budget, ClusterMap map, Clock clock) {
    this.share = share;
    this.budget = budget;
    this.map = map;
    this.clock = clock;
    account = budget.account(share);
    nextWarningNanos = clock.nanos();
  }

  PressureReport.Room room() {
    return new PressureReport.Room(budget.freeBytesAtRest(share), account.limitBytes());
  }

  /** A node that lags reports too much room: it will hold all that its shards have here. */
  void reported(long node, PressureReport.Room room) {
    long sharedBytes = 0;
    for (Part part : parts) {
      if (part.bytes > 0 && part.placements().stream().anyMatch(place -> place.node() == node)) {
        sharedBytes += part.bytes;
      }
    }
    long free = Math.min(room.freeBytes(), room.limitBytes() - sharedBytes);
    peers.put(node, new PeerRoom(free, room.limitBytes(), account.usedBytes()));
  }

  /** Of a node that doesn't answer only the limit counts: it has to catch up when it returns. */
  void silent(long node) {
    PeerRoom last = peers.get(node);
    if (last != null) {
      reported(node, new PressureReport.Room(last.limitBytes(), last.limitBytes()));
    }
  }

  void retain(List<Long> nodes) {
    peers.keySet().retainAll(nodes);
  }

  boolean isOutdated(long node) {
    PeerRoom last = peers.get(node);
    return last != null && growthSince(last) > Math.max(0, last.freeBytes() / OUTDATED_PART);
  }

  private long growthSince(PeerRoom room) {
    return account.usedBytes() - room.usedHereBytes();
  }

  private boolean hasSeveralKeyspaces() {
    return map.state().filter(state -> state.keyspaces().size() > 1).isPresent();
  }

  /**
   * See {@link NodePressure#isShortOfRecords}. The leader refuses records when any node of the
   * shard is full, so the node with the least room counts. Without a replica of the shard, the
   * others of its keyspace stand for it.
   */
  boolean isShort(ShardDescriptor shard, long userBytes, long comingBytes) {
    int part = hasSeveralKeyspaces() ? USER_HEADROOM_PART_AMONG_KEYSPACES : USER_HEADROOM_PART;
    long freeBytes = budget.freeBytesAtRest(share);
    long usedBytes = account.usedBytes();
    for (Placement place : shard.replicas()) {
      PeerRoom room = peers.get(place.node());
      if (room != null && place.standing() != IntendedRole.LEAVING) {
        long freeThereBytes = room.freeBytes() - growthSince(room);
        freeBytes = Math.min(freeBytes, freeThereBytes);
        usedBytes = Math.max(usedBytes, room.limitBytes() - freeThereBytes);
      }
    }
    long heapBytesMax = (freeBytes - comingBytes) * part - comingBytes;
    long tableBytesMax =
        RecordSizes.TABLE_BYTES_MAX - RecordSizes.TABLE_BYTES_MAX / HEADROOM_PART - comingBytes;
    if (usedBytes <= Math.min(heapBytesMax, tableBytesMax)) {
      return false;
    }
    List<Part> ofKeyspace = partsOf(shard.keyspace());
    boolean isHere = ofKeyspace.stream().anyMatch(each -> each.shard == shard.id());
    return Math.max(bytesOf(ofKeyspace), Math.min(userBytes, usedBytes)) > heapBytesMax
        || ofKeyspace.stream()
            .anyMatch(each -> (!isHere || each.shard == shard.id()) && each.bytes > tableBytesMax);
  }

  private List<Part> partsOf(String keyspace) {
    return parts.stream().filter(part -> part.keyspace().equals(keyspace)).toList();
  }

  private static long bytesOf(List<Part> some) {
    return some.stream().mapToLong(part -> part.bytes).sum();
  }

  public Part open(long shard) {
    var part = new Part(shard);
    parts.add(part);
    return part;
  }

  private Verdict full(String where, long limitBytes) {
    long now = clock.nanos();
    if (now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARNING_NANOS;
      LOG.log(
          System.Logger.Level.WARNING,
          "writes are refused: the heap share %s (up to %d KiB) is used up on %s"
              .formatted(share.label(), limitBytes >> 10, where));
    }
    return Verdict.FULL;
  }

  private record Reservation(long index, long bytes) {}

  /** What one replica holds and has proposed. Used on its replica thread. */
  public final class Part {
    private final long shard;
    private final Deque<Reservation> reservations = new ArrayDeque<>();

    /** Only this replica's thread changes it. */
    private volatile long reservedBytes;

    /** Held and reserved. */
    private volatile long bytes;

    private Part(long shard) {
      this.shard = shard;
    }

    /** Checks the room on this node. */
    public Verdict checkHere(long addedBytes) {
      long needed = addedBytes == 0 ? 0 : addedBytes + headroom(account.freeBytes() - addedBytes);
      if (addedBytes == 0 || needed <= account.freeBytes()) {
        return Verdict.FITS;
      }
      return needed <= budget.freeBytesAtRest(share) + bytesThatMayReturn()
          ? Verdict.BUSY
          : full("this node", account.limitBytes());
    }

    /** Checks the room on all nodes of the shard. */
    public Verdict checkEverywhere(long addedBytes) {
      Verdict here = checkHere(addedBytes);
      if (addedBytes == 0 || here == Verdict.FULL) {
        return here;
      }
      Verdict verdict = here;
      for (Placement place : placements()) {
        PeerRoom room = peers.get(place.node());
        if (room == null || place.standing() == IntendedRole.LEAVING) {
          continue;
        }
        long freeBytes = room.freeBytes() - growthSince(room);
        if (!fits(addedBytes, freeBytes)) {
          if (!fits(addedBytes, freeBytes + bytesThatMayReturn())) {
            return full("node %016x".formatted(place.node()), room.limitBytes());
          }
          verdict = Verdict.BUSY;
        }
      }
      return verdict;
    }

    /**
     * A put reserves its whole value, but needs no more room if it replaces a value of that size.
     * So the keys may have plenty of room once the puts under way are applied. Records for retries
     * keep all that they have reserved.
     */
    private long bytesThatMayReturn() {
      return share == HeapShare.MEMORY_ENGINE
          ? parts.stream().mapToLong(part -> part.reservedBytes).sum()
          : 0;
    }

    private boolean fits(long addedBytes, long freeBytes) {
      return addedBytes + headroom(freeBytes - addedBytes) <= freeBytes;
    }

    /**
     * @param freeBytes saves adding the keyspace up while there is plenty of room
     */
    private long headroom(long freeBytes) {
      long ofReplica = bytes / HEADROOM_PART;
      boolean isShort =
          share == HeapShare.IDEMPOTENCY
              && account.usedBytes() / KEYSPACE_HEADROOM_PART > freeBytes;
      return isShort && hasSeveralKeyspaces()
          ? Math.max(ofReplica, bytesOf(partsOf(keyspace())) / KEYSPACE_HEADROOM_PART)
          : ofReplica;
    }

    private String keyspace() {
      return map.shard(shard).map(ShardDescriptor::keyspace).orElse("");
    }

    /** Reserves memory until the entry at this index is applied. */
    public void reserve(long index, long addedBytes) {
      if (addedBytes > 0) {
        reservations.add(new Reservation(index, addedBytes));
        reservedBytes = reservedBytes + addedBytes;
        count(bytes + addedBytes);
      }
    }

    /** Counts what the replica holds, and ends the reservations up to an index. */
    public void update(long heldBytes, long index) {
      while (!reservations.isEmpty() && reservations.getFirst().index() <= index) {
        reservedBytes = reservedBytes - reservations.removeFirst().bytes();
      }
      count(heldBytes + reservedBytes);
    }

    public void close() {
      update(0, Long.MAX_VALUE);
      parts.remove(this);
    }

    private void count(long total) {
      if (total != bytes) {
        account.add(total - bytes);
        bytes = total;
      }
    }

    private List<Placement> placements() {
      return map.shard(shard).map(ShardDescriptor::replicas).orElse(List.of());
    }
  }
}
