package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
  private static final StepSize READ_BYTES =
      new StepSize("bytes of entries read at a start", 1 << 20, 32);

  private final Segments segments;
  private final ReplicaLogs replicaLogs;
  private final RecoveredMembers members;
  private final GroupCommit cycle;
  private final DiskSpaceMonitor space;
  private final WalQueue<WalRequest> walQueue = new WalQueue<>();
  private final WriterWakeup writerWakeup = new WriterWakeup();
  private final AtomicReference<@Nullable Runnable> probe = new AtomicReference<>();
  private final boolean hasFiles;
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
    hasFiles = !segments.isEmpty();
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
    Segments segments;
    try {
      segments = recovery.run(options);
    } catch (ReadFailedException e) {
      throw WalDamagedException.unreadable(e);
    }
    ReplicaLogs replicaLogs = recovery.replicas();
    var cycle = new GroupCommit(segments, replicaLogs, options, listener);
    return new Wal(segments, replicaLogs, recovery.members(), cycle, space);
  }

  /**
   * Stands in for a damaged log, whose files stay as they are. It has no replicas, and gets none.
   */
  public static Wal withoutFiles(Disk disk, WalOptions options) throws IOException {
    var space = DiskSpaceMonitor.start(disk, DiskSpaceLimits.of(options));
    var segments = new Segments(disk, options, new SpareSegments(disk, options, space), 0);
    var none = new ReplicaLogs();
    var cycle = new GroupCommit(segments, none, options, WalListener.NONE);
    return new Wal(segments, none, new RecoveredMembers(), cycle, space);
  }

  /** Whether there is a log on the disk; spare segments alone are none. */
  public static boolean exists(Disk disk) throws IOException {
    return disk.list(DIRECTORY).stream().anyMatch(DataFiles.SEGMENTS::includes);
  }

  /** The recovered state of each replica. Call it before the first {@link #doWork}. */
  public List<RecoveredReplica> recovered() {
    return replicaLogs.all().stream()
        .map(this::recovered)
        .sorted(Comparator.comparingLong(RecoveredReplica::replica))
        .toList();
  }

  /** The recovered dependencies, by the replica that has one. Call it like {@link #recovered}. */
  public Map<Long, Dependency> dependencies() {
    Map<Long, Dependency> found = new TreeMap<>();
    replicaLogs
        .all()
        .forEach(log -> log.dependency().ifPresent(on -> found.put(log.replica(), on)));
    return found;
  }

  /**
   * The state of one replica's log as a start would recover it now, except for its membership
   * entries: {@link #withMemberships} adds them. The replica must append nothing any more.
   *
   * @param done called on the writer's thread, when all earlier appends are written
   */
  public void recoverAgain(long replica, Consumer<RecoveredReplica> done) {
    append(
        new WalAppend(
            replica,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            () -> done.accept(recovered(replicaLogs.find(replica).orElseThrow()))));
  }

  /** Reads the membership entries of a log from the disk. */
  public RecoveredReplica withMemberships(RecoveredReplica log) {
    List<Entry> found = new ArrayList<>();
    for (long next = log.base().position().index() + 1; next <= log.lastIndex(); ) {
      List<Entry> entries = read(log.replica(), next, READ_BYTES.get());
      entries.stream().filter(entry -> entry.kind() == EntryKind.MEMBERSHIP).forEach(found::add);
      next = entries.getLast().index() + 1;
    }
    return new RecoveredReplica(
        log.replica(), log.base(), log.hardState(), log.terms(), found, log.lastIndex());
  }

  /**
   * Has the writer finish a duty cycle with a force, so that the caller can time the disk. A
   * relaxed {@link SyncPolicy} keeps its unforced writes. One probe at a time.
   *
   * @param done called as in {@link WalAppend}
   */
  public void probe(Runnable done) {
    probe.set(done);
    writerWakeup.wake();
  }

  /**
   * Leaves it to {@code steps} to free the space of surplus segments, instead of the writer. A log
   * that was kept for a snapshot's receiver gives up gigabytes at once.
   */
  public void freeSpaceWith(Executor steps) {
    segments.freeSpaceWith(steps);
  }

  /** Whether a tombstone keeps this node from ever opening a replica. Any thread. */
  public boolean hasTombstone(long replica) {
    return replicaLogs.isDeleted(replica);
  }

  /** Whether {@link #mergeTombstones} has work for a range with this end. Any thread. */
  public boolean hasTombstonesToMerge(long end) {
    return replicaLogs.tombstones().wouldShrinkWithRange(end);
  }

  /**
   * Replaces the tombstones below the end of a range by one record. No id loses its tombstone by
   * that. A range that ends before the last one is ignored.
   *
   * @param range must spare each replica that has a log here, or may still get one
   * @param done called as in {@link WalAppend}
   */
  public void mergeTombstones(RangeTombstone range, Runnable done) {
    put(new WalRequest.MergeTombstones(range, done));
  }

  /**
   * Queues an append for the writer and returns at once. The appends of a replica are written in
   * the order of these calls.
   */
  public void append(WalAppend append) {
    put(new WalRequest.Append(append));
  }

  /**
   * Records the dependency of a replica that is in the log, or removes it. The record outlasts all
   * later changes of the replica's base. Calls {@code done} as in {@link WalAppend} when the change
   * is durable.
   */
  public void setDependency(long replica, Optional<Dependency> dependency, Runnable done) {
    put(new WalRequest.SetDependency(replica, dependency, done));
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
    Runnable probed = probe.get() == null ? null : probe.getAndSet(null);
    try {
      long forces = cycle.forces();
      int work = hasFiles ? cycle.run(walQueue, nowNanos) : 0;
      if (probed != null) {
        if (hasFiles && cycle.forces() == forces && !segments.active().dirty()) {
          segments.forceBounds(); // many disks never see a force that has nothing to write
        } else if (hasFiles) {
          segments.writeBounds();
        }
        probed.run();
      }
      return work;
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
    return hasFiles ? cycle.nanosToForce(nowNanos) : 0;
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
    if (failure.isEmpty() && hasFiles) {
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
    return walQueue.isEmpty() && probe.get() == null;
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
