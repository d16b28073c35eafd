package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The write-ahead log of a node, shared by all its replicas. One force makes the appends of many
 * replicas durable (group commit).
 *
 * <p>{@link #append}, {@link #tombstone}, {@link #read} and the counters may be called by any
 * thread; {@link #doWork} and {@link #close} by the writer, one thread at a time. The log has no
 * thread and no clock: {@link WalWriter} provides both, and the simulation its own.
 *
 * <p>After a failed write or force every method throws {@link WalFailedException}, and the process
 * has to end (safety rule 8). A full disk is no such failure: appends wait until there is room.
 */
public final class Wal implements Closeable {

  static final String DIRECTORY = "wal";
  static final String SEGMENT_SUFFIX = ".seg";
  static final String SPARE_PREFIX = "spare-";

  private final Segments segments;
  private final ReplicaLogs replicaLogs;
  private final RecoveredMembers members;
  private final GroupCommit cycle;
  private final DiskSpaceMonitor space;
  private final WalQueue<WalRequest> walQueue = new WalQueue<>();
  private final WriterWakeup writerWakeup = new WriterWakeup();
  private volatile Optional<Throwable> failure = Optional.empty();

  private Wal(
      Segments segments,
      ReplicaLogs replicaLogs,
      RecoveredMembers members,
      GroupCommit cycle,
      DiskSpaceMonitor space) {
    this.segments = segments;
    this.replicaLogs = replicaLogs;
    this.members = members;
    this.cycle = cycle;
    this.space = space;
  }

  /** As {@link #open(Disk, WalOptions, WalListener)} without a listener. */
  public static Wal open(Disk disk, WalOptions options) throws IOException {
    return open(disk, options, WalListener.NONE);
  }

  /**
   * Recovers the log in {@code wal/}, or creates one. When this returns, all of its content is
   * durable.
   *
   * @throws WalDamagedException if synced content is missing or changed: this node must not vote
   * @throws IOException if the disk failed; a new process can safely try again
   */
  public static Wal open(Disk disk, WalOptions options, WalListener listener) throws IOException {
    var space = DiskSpaceMonitor.start(disk, DiskSpaceLimits.of(options));
    var spareSegments = new SpareSegments(disk, options, space);
    var recovery = new WalRecovery(disk, spareSegments);
    Segments segments = recovery.run(options);
    ReplicaLogs replicaLogs = recovery.replicas();
    var cycle = new GroupCommit(segments, replicaLogs, options, listener);
    return new Wal(segments, replicaLogs, recovery.members(), cycle, space);
  }

  /** Whether there is a log on the disk; spare segments alone are none. */
  public static boolean exists(Disk disk) throws IOException {
    return disk.list(DIRECTORY).stream().anyMatch(name -> name.endsWith(SEGMENT_SUFFIX));
  }

  /** The recovered state of each replica. Call it before the first {@link #doWork}. */
  public List<RecoveredReplica> recovered() {
    return replicaLogs.all().stream()
        .map(this::recovered)
        .sorted(Comparator.comparingLong(RecoveredReplica::replica))
        .toList();
  }

  /** Replicas that were deleted for good. Their ids are never used again on this node. */
  public Set<Long> tombstones() {
    return replicaLogs.tombstones();
  }

  /**
   * Queues an append for the writer and returns at once. The appends of a replica are written in
   * the order of these calls.
   */
  public void append(WalAppend append) {
    put(new WalRequest.Append(append));
  }

  /**
   * Deletes a replica's log for good; calls {@code done} as in {@link WalAppend} when that is
   * durable.
   */
  public void tombstone(long replica, Runnable done) {
    put(new WalRequest.DeleteLog(replica, done));
  }

  /**
   * Reads consecutive entries in their latest version, at least one if it exists. Returns none if
   * the first one is below the base or not written yet, or if the replica is unknown. Blocks for
   * the disk.
   *
   * @param maxBytes limit for the sum of {@link Entry#sizeBytes}, which the first entry may exceed
   * @throws WalDamagedException if the records are damaged
   */
  public List<Entry> read(long replica, long fromIndex, long maxBytes) {
    checkAlive();
    Optional<ReplicaLog> log = replicaLogs.find(replica);
    if (log.isEmpty()) {
      return List.of();
    }
    try {
      return EntryReader.read(log.get(), fromIndex, maxBytes);
    } catch (IOException e) {
      throw new WalFailedException("the log of replica " + replica + " can't be read", e);
    }
  }

  /**
   * One duty cycle of the writer: writes all waiting requests, up to the batch limit, with one
   * force, and then calls their {@code done} in order.
   *
   * @param nowNanos time of a monotonic clock, for {@link SyncPolicy.Interval}
   * @return 0 if there is nothing to do until the next append or the time of the next force
   */
  public int doWork(long nowNanos) {
    checkAlive();
    try {
      return cycle.run(walQueue, nowNanos);
    } catch (IOException | RuntimeException e) {
      failure = Optional.of(e);
      throw failed(e);
    }
  }

  /**
   * Nanoseconds after which {@link #doWork} has to run even without an append; 0 for never. Only
   * for the writer.
   */
  public long nanosToForce(long nowNanos) {
    return cycle.nanosToForce(nowNanos);
  }

  /** Size of the records with a replica's retained entries. */
  public long retainedBytes(long replica) {
    return replicaLogs.find(replica).map(ReplicaLog::retainedBytes).orElse(0L);
  }

  public long retainedBytes() {
    return replicaLogs.all().stream().mapToLong(ReplicaLog::retainedBytes).sum();
  }

  /** The heap that the locations of a replica's retained entries take. */
  public long indexBytes(long replica) {
    return replicaLogs.find(replica).map(ReplicaLog::indexBytes).orElse(0L);
  }

  /** Size of the segments in use. */
  public long fileBytes() {
    return segments.fileBytes();
  }

  /** The space of the log's disk. */
  public DiskSpaceMonitor space() {
    return space;
  }

  /** Whether appends wait because the disk has no room for the next segment. */
  public boolean waitsForRoom() {
    return cycle.waitsForRoom();
  }

  /** Number of forces since the log was opened. */
  public long forces() {
    return cycle.forces();
  }

  /**
   * Forces all writes and closes the files; every later call throws. Appends since the last {@link
   * #doWork} are not written.
   */
  @Override
  public void close() throws IOException {
    if (failure.isEmpty()) {
      cycle.seal();
      failure = Optional.of(new IllegalStateException("it is closed"));
    }
    segments.close();
  }

  /** Whether appends are not written yet. Only for the writer. */
  boolean hasWaiting() {
    return !idle() || cycle.hasWaiting();
  }

  /** Whether no new append waits for {@link #doWork}. Any thread. */
  public boolean idle() {
    return walQueue.isEmpty();
  }

  WriterWakeup writerWakeup() {
    return writerWakeup;
  }

  private void put(WalRequest walRequest) {
    checkAlive();
    walQueue.put(walRequest);
    writerWakeup.wake();
  }

  private void checkAlive() {
    if (failure.isPresent()) {
      throw failed(failure.get());
    }
  }

  private static WalFailedException failed(Throwable cause) {
    return new WalFailedException(
        "the log accepts no more writes, this process has to end and recover: " + cause, cause);
  }

  private RecoveredReplica recovered(ReplicaLog log) {
    return new RecoveredReplica(
        log.replica(),
        log.base().orElseThrow().value(),
        log.currentHardState(),
        log.terms(),
        members.after(log.replica(), log.baseIndex()),
        log.lastIndex());
  }
}
