package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads that wait for a read index, and then until that index is applied. A few requests for a read
 * index may be in flight, one with nearby members; reads that arrive beyond that share the next
 * one.
 */
public final class PendingReads {

  /** After this time the request or its answer may be lost. */
  private static final long REPEAT_NANOS = 100_000_000;

  /**
   * The age of a replica that never had a read index: longer than any bound that a client may ask
   * for.
   */
  public static final long NEVER_NANOS = 1L << 60;

  /**
   * A read index and the reads that wait until it is applied. Without reads it is a probe.
   *
   * @param sinceNanos the state at this index is at least as new as this moment
   */
  private record Proven(
      long index, long sinceNanos, Optional<ReadResult.Lease> lease, List<PendingRead> reads) {
    boolean isProbe() {
      return reads.isEmpty();
    }
  }

  /**
   * A request for a read index. Its answer also serves the reads of all earlier requests, as they
   * began before it was sent.
   */
  record Request(long askedAtNanos, List<PendingRead> reads) {}

  private final Predicate<ReadResult.Lease> hasTimeLeft;
  private List<PendingRead> gathering = new ArrayList<>();

  /** Oldest first, with consecutive tokens up to {@link #token}. */
  private final Deque<Request> inFlight = new ArrayDeque<>();

  private final Deque<Proven> proven = new ArrayDeque<>();
  private int size;

  private long token;
  private long sentAt;
  private boolean probeWanted;

  /** Written before a read is granted, so that the reading thread sees the new value. */
  private volatile long freshAsOfNanos;

  /**
   * @param nowNanos no state read so far is newer than this moment
   * @param lastToken random for each start, so that the tokens of two starts don't meet. Otherwise
   *     the replica restarts, the answer to an earlier read request arrives late, and a new read is
   *     granted at an index that is too old
   * @param hasTimeLeft knows of sleeps, which the core doesn't. A lease from before a sleep would
   *     make the state look fresh to later stale reads
   */
  PendingReads(long nowNanos, long lastToken, Predicate<ReadResult.Lease> hasTimeLeft) {
    this.hasTimeLeft = hasTimeLeft;
    freshAsOfNanos = nowNanos - NEVER_NANOS;
    token = lastToken;
  }

  void add(PendingRead read, RaftCore core, long nowNanos) {
    size++;
    var lease = new ReadResult.Lease(core.leaseUntilNanos(), core.leaseTerm());
    if (read.proof() == PendingRead.Proof.LEASE && hasTimeLeft.test(lease)) {
      provenByLease(core.commit(), nowNanos, lease).add(read);
    } else {
      gathering.add(read);
    }
  }

  /** Requests a read index without a read, to learn the age of stale reads more exactly. */
  void probe() {
    probeWanted = true;
  }

  /**
   * Requests the next read index if the window has room, and repeats the last request if its answer
   * seems lost. The repetition keeps its token, so any answer to it counts. Otherwise, if rounds
   * take longer than the time until the repetition, each answer is for a replaced request, and no
   * read ever ends.
   */
  void ask(RaftCore core, long nowNanos) {
    boolean isWanted = !gathering.isEmpty() || probeWanted && inFlight.isEmpty();
    if (isWanted && inFlight.size() < core.readWindow()) {
      token++;
      inFlight.addLast(new Request(nowNanos, gathering));
      gathering = new ArrayList<>();
      sendRequest(core, nowNanos);
    } else if (!inFlight.isEmpty()
        && nowNanos - sentAt >= core.readTimeoutNanos(REPEAT_NANOS)
        && (isWanted || probeWanted || hasReadsInFlight())) {
      sendRequest(core, nowNanos);
    }
  }

  private boolean hasReadsInFlight() {
    return inFlight.stream().anyMatch(request -> !request.reads().isEmpty());
  }

  private void sendRequest(RaftCore core, long nowNanos) {
    probeWanted = false;
    sentAt = nowNanos;
    core.read(token);
  }

  /** The leader that was asked no longer leads: asks again at once. */
  void leaderChanged() {
    requeueInFlight();
  }

  private void requeueInFlight() {
    while (!inFlight.isEmpty()) {
      gathering.addAll(0, inFlight.removeLast().reads());
    }
  }

  /** The answer to a request: a read index. */
  void ready(long readyToken, long index) {
    while (isInFlight(readyToken)) {
      Request request = inFlight.removeFirst();
      if (!request.reads().isEmpty() || proven.stream().noneMatch(Proven::isProbe)) {
        proven.addLast(
            new Proven(index, request.askedAtNanos(), Optional.empty(), request.reads()));
      }
    }
  }

  /** This replica is no longer a member: clients have to ask another one. */
  void refused(long refusedToken) {
    if (isInFlight(refusedToken)) {
      requeueInFlight();
      refuseIf(_ -> true, gathering);
    }
  }

  /** By differences, as tokens begin anywhere and may overflow. */
  private boolean isInFlight(long answeredToken) {
    long age = token - answeredToken;
    return age >= 0 && age < inFlight.size();
  }

  /** Whether {@link #applied} would grant a read or a probe. */
  boolean canGrant(long appliedIndex) {
    for (Proven next : proven) {
      if (next.index() <= appliedIndex) {
        return true;
      }
    }
    return false;
  }

  /** Grants the reads whose read index is applied. */
  void applied(long index) {
    for (Iterator<Proven> each = proven.iterator(); each.hasNext(); ) {
      Proven next = each.next();
      if (next.index() <= index) {
        each.remove();
        freshAsOfNanos = Math.max(freshAsOfNanos, next.sinceNanos());
        size -= next.reads().size();
        next.reads().forEach(read -> read.end(new ReadResult.Granted(next.lease())));
      }
    }
  }

  /**
   * The state was at least as new as this moment (safety rule 7): the send time of a probe, never
   * the time of its answer. Thread-safe.
   */
  long freshAsOfNanos() {
    return freshAsOfNanos;
  }

  /** The number of waiting reads. */
  int size() {
    return size;
  }

  void expire(long nowNanos) {
    refuseIf(read -> read.isOver(nowNanos));
  }

  void endAll() {
    refuseIf(_ -> true);
  }

  /** Reads of one turn share one lease and one index. */
  private List<PendingRead> provenByLease(long index, long nowNanos, ReadResult.Lease lease) {
    Optional<ReadResult.Lease> held = Optional.of(lease);
    Proven last = proven.peekLast();
    if (last == null
        || last.index() != index
        || last.sinceNanos() != nowNanos
        || !last.lease().equals(held)) {
      last = new Proven(index, nowNanos, held, new ArrayList<>());
      proven.addLast(last);
    }
    return last.reads();
  }

  private void refuseIf(Predicate<PendingRead> over) {
    refuseIf(over, gathering);
    inFlight.forEach(request -> refuseIf(over, request.reads()));
    proven.removeIf(each -> !each.isProbe() && refuseIf(over, each.reads()));
  }

  /** Returns whether the list is empty afterwards. */
  private boolean refuseIf(Predicate<PendingRead> over, List<PendingRead> reads) {
    reads.removeIf(
        read -> {
          boolean refused = over.test(read);
          if (refused) {
            size--;
            read.end(new ReadResult.Refused(new Outcome.NoLeader()));
          }
          return refused;
        });
    return reads.isEmpty();
  }
}
