package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.UnpausedTime;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.PacedWork;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The services of a node that its replicas share. Only clock, disk and peers differ between
 * production and simulation.
 *
 * @param pressure the room for writes, here and on other nodes
 * @param room on the disk, for snapshots from node to node
 * @param spareChunks of snapshots, which may be in flight beside one for each transfer
 * @param snapshotSenders permits for the snapshots that the node sends at a time
 * @param entries memory for the log entries of all replicas
 * @param inbound memory for the entries that followers have received
 * @param unpausedTime without the pauses of this process
 * @param damage that the engines have met
 * @param events logs what happens to the shards
 * @param comparisons takes the views that are compared
 * @param contradictions stop the replicas that an old copy of a disk has harmed
 */
public record ReplicaContext(
    Clock clock,
    Disk disk,
    Wal wal,
    Peers peers,
    RoundTrips roundTrips,
    ClusterMap map,
    BackgroundQueues background,
    Limits limits,
    MovedBytes movedBytes,
    NodePressure pressure,
    SnapshotDiskBudget room,
    AtomicInteger spareChunks,
    Semaphore snapshotSenders,
    EntryMemory entries,
    InboundEntries inbound,
    UnpausedTime unpausedTime,
    DamageReports damage,
    EventLog events,
    ComparisonListener comparisons,
    Contradictions contradictions) {

  /** About how many chunks the transfer of a snapshot keeps in memory beside those in flight. */
  private static final int BUFFERED_CHUNKS = 6;

  /** Of snapshots at a time. With a small heap, they buffer no more than the spare chunks take. */
  private static final int TRANSFERS_MAX = 8;

  /** Makes what replicas share only among themselves. */
  public ReplicaContext(
      Clock clock,
      Disk disk,
      Wal wal,
      Peers peers,
      RoundTrips roundTrips,
      ClusterMap map,
      BackgroundQueues background,
      Limits limits,
      MovedBytes movedBytes,
      NodePressure pressure,
      EventLog events,
      ComparisonListener comparisons) {
    this(
        clock,
        disk,
        wal,
        peers,
        roundTrips,
        map,
        background,
        limits,
        movedBytes,
        pressure,
        new SnapshotDiskBudget(disk, limits.freeBytesMin()),
        new AtomicInteger(spareChunks(pressure, limits)),
        new Semaphore(
            Math.clamp(spareChunks(pressure, limits) / BUFFERED_CHUNKS, 1, TRANSFERS_MAX)),
        new EntryMemory(limits.entryBytesMax(), pressure.heap().account(HeapShare.LOG_ENTRIES)),
        new InboundEntries(limits.entryBytesMax() / 2),
        new UnpausedTime(clock.nanos()),
        new DamageReports(),
        events,
        comparisons,
        new Contradictions());
  }

  /** An eighth of the heap that the node's queued messages may take. */
  private static int spareChunks(NodePressure pressure, Limits limits) {
    long bytes = pressure.heap().account(HeapShare.PEER_MESSAGES).limitBytes() / 8;
    return Math.clamp(bytes / limits.chunkBytes(), 0, Integer.MAX_VALUE);
  }

  /** Sends a message to the node of its target replica, if the map knows one. */
  public void send(Message message) {
    map.nodeOf(message.route().to()).ifPresent(node -> peers.send(node, message));
  }

  /** To the node of a replica; 0 if it is unknown. */
  public long roundTripNanos(long replica) {
    OptionalLong node = map.nodeOf(replica);
    return node.isPresent() ? roundTrips.nanosTo(node.getAsLong()) : 0;
  }

  /** Runs a long step of a shard's snapshot. Those of meta are small, and pass the large ones. */
  public void copy(long shard, Runnable work) {
    if (shard == ShardDescriptor.META) {
      background.execute(work);
    } else {
      background.copy(work);
    }
  }

  /** Called on a background thread, as the first step begins. */
  public PacedWork pacedWork() {
    return new PacedWork(background, clock);
  }

  /** Runs a step that frees the space of a deleted file. */
  public void freeSpace(Runnable step) {
    background.transfer(
        () -> {
          PacedWork work = pacedWork();
          step.run();
          work.rest(0);
        });
  }

  /**
   * @param queuedMax writes and reads that may wait in one replica; more are refused as busy
   * @param logBytesSoft size of a replica's log above which its engine is flushed and the log
   *     compacted
   * @param logBytesHard size of a replica's log above which proposals are refused
   * @param applyBytesMax of entries applied as one batch
   * @param chunkBytes of a snapshot in one message
   * @param freeBytesMin disk space that snapshots from node to node leave free: enough that they
   *     cause no refused write, and that refused writes are accepted again
   * @param entryBytesMax memory for the log entries of all replicas. Above it proposals are
   *     refused; above half of it only entries are kept that are not on disk yet
   * @param sliceBytes that one step reads when it copies or sweeps keys after a split or a merge
   */
  public record Limits(
      int queuedMax,
      long logBytesSoft,
      long logBytesHard,
      int applyBytesMax,
      int chunkBytes,
      long freeBytesMin,
      long entryBytesMax,
      int sliceBytes) {

    /** Some milliseconds of work. */
    private static final int SLICE_BYTES = 256 << 10;

    public static final Limits DEFAULT =
        new Limits(
            8192,
            32L << 20,
            512L << 20,
            1 << 20,
            256 << 10,
            384L << 20,
            Runtime.getRuntime().maxMemory() / 4);

    public Limits(
        int queuedMax,
        long logBytesSoft,
        long logBytesHard,
        int applyBytesMax,
        int chunkBytes,
        long freeBytesMin,
        long entryBytesMax) {
      this(
          queuedMax,
          logBytesSoft,
          logBytesHard,
          applyBytesMax,
          chunkBytes,
          freeBytesMin,
          entryBytesMax,
          SLICE_BYTES);
    }

    public Limits withFreeBytesMin(long bytes) {
      return new Limits(
          queuedMax,
          logBytesSoft,
          logBytesHard,
          applyBytesMax,
          chunkBytes,
          bytes,
          entryBytesMax,
          sliceBytes);
    }

    public Limits withSliceBytes(int bytes) {
      return new Limits(
          queuedMax,
          logBytesSoft,
          logBytesHard,
          applyBytesMax,
          chunkBytes,
          freeBytesMin,
          entryBytesMax,
          bytes);
    }
  }
}
