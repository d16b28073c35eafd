package dev.kvorum.kvnode.clock;

import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The clock that the parts of a node use. Its date is that of a majority of the nodes, so a wrong
 * date on this machine changes nothing (safety rule A24). Thread-safe.
 *
 * <p>Dates are kept as offsets from this node's monotonic clock, so they go on by themselves.
 */
public final class ClusterClock implements Clock {

  public static final Duration DEFAULT_OUTAGE_LIMIT = Duration.ofDays(45);

  /** Two clocks agree if they differ by no more. A larger change of the agreed date is a jump. */
  public static final long TOLERANCE_MILLIS = 2_000;

  /** A guess is good enough among clocks that differ by no more. */
  private static final long CONFLICT_MILLIS = Duration.ofMinutes(5).toMillis();

  private static final long PLAUSIBLE_FROM = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();
  private static final long PLAUSIBLE_TO = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

  /** An own clock that is this close is used as it is, because pings measure less exactly. */
  private static final long NOISE_MILLIS = 200;

  /** For this time after a ping was sent, its answer counts towards a majority. */
  private static final long FRESH_NANOS = Duration.ofSeconds(3).toNanos();

  private final Clock own;
  private final AbsenceWatch absences;
  private final long self;
  private final long outageMillisMax;
  private final Map<Long, Sample> samples = new HashMap<>();

  /** The dates that the other nodes have last expected. */
  private final Map<Long, Sample> expectedByPeers = new HashMap<>();

  private volatile Estimate estimate;

  /** The sum of the sleeps that the estimate includes. */
  private volatile long countedSleepNanos;

  private volatile List<Sample> conflicting = List.of();

  /** Since when the majority has had an earlier date than the one that this node expects. */
  private OptionalLong wentBackNanos = OptionalLong.empty();

  private record Sample(long offsetMillis, long freshUntilNanos) {}

  /**
   * @param wasAgreed false for a guess, before any agreed date is known
   */
  private record Estimate(
      long offsetMillis, boolean wasAgreed, long agreedUntilNanos, DateJumps jumps) {}

  public ClusterClock(Clock own, long self, Duration outageLimit) {
    this.own = own;
    this.self = self;
    outageMillisMax = outageLimit.toMillis();
    estimate = guess(ownOffsetMillis());
    absences = new AbsenceWatch(own, () -> estimate.offsetMillis());
  }

  /** A clock whose battery is empty or that is damaged usually has a date outside these years. */
  public static boolean isPlausible(long dateMillis) {
    return PLAUSIBLE_FROM <= dateMillis && dateMillis < PLAUSIBLE_TO;
  }

  @Override
  public long nanos() {
    return own.nanos();
  }

  @Override
  public long wallMillis() {
    return dateBy(current());
  }

  @Override
  public long ownWallMillis() {
    return own.wallMillis();
  }

  @Override
  public long sleptNanos() {
    return absences.sleptNanos();
  }

  @Override
  public AbsenceWatch away() {
    return absences;
  }

  @Override
  public Optional<AgreedDate> agreedDate() {
    Estimate current = current();
    return nanos() - current.agreedUntilNanos() < 0
        ? Optional.of(new AgreedDate(dateBy(current), current.jumps(), outageMillisMax))
        : Optional.empty();
  }

  @Override
  public boolean isDateGuessed() {
    return !estimate.wasAgreed();
  }

  @Override
  public List<Long> conflictingDates() {
    return isDateGuessed()
        ? conflicting.stream().map(sample -> millisOf(nanos()) + sample.offsetMillis()).toList()
        : List.of();
  }

  @Override
  public void parkNanos(Object blocker, long nanos) {
    own.parkNanos(blocker, nanos);
  }

  /** How many nodes have told their date in the last seconds, with this one. */
  public synchronized int heardClocks() {
    return samples.size();
  }

  public DateReport report() {
    Estimate current = current();
    return new DateReport(
        own.wallMillis(),
        current.wasAgreed() ? OptionalLong.of(dateBy(current)) : OptionalLong.empty(),
        current.jumps());
  }

  /**
   * Another node has answered a ping. A node that has just started takes over the date that the
   * other expects. Otherwise it would take a jump that the running nodes have seen for time in
   * which the cluster was off.
   */
  public synchronized void heard(long node, DateReport report, long askedNanos) {
    long roundTripMillis = millisOf(nanos() - askedNanos);
    if (roundTripMillis > TOLERANCE_MILLIS || absences.missedSince(askedNanos) > 0) {
      return; // the answer doesn't tell the date exactly enough
    }
    addSleeps();
    long answeredMillis = millisOf(askedNanos) + roundTripMillis / 2;
    samples.put(node, new Sample(report.ownMillis() - answeredMillis, askedNanos + FRESH_NANOS));
    if (report.expectedMillis().isPresent()) {
      long offset = report.expectedMillis().getAsLong() - answeredMillis;
      countAbsence(node, offset);
      if (!estimate.wasAgreed()) {
        estimate = new Estimate(offset, true, askedNanos, report.jumps());
      }
      expectedByPeers.put(node, new Sample(offset, askedNanos + FRESH_NANOS));
    }
  }

  /**
   * If the cluster's date is ahead of the expected one, this node counts the difference as an
   * absence. It does so once, although the answers of several nodes and a step of this machine's
   * date may all show that difference. Until the node has an agreed date, it expects its machine's.
   *
   * @param teller the node that has told the date; this node for the date of a majority
   */
  private void countAbsence(long teller, long offsetMillis) {
    long ownOffset = ownOffsetMillis();
    if (Math.abs(ownOffset - offsetMillis) > TOLERANCE_MILLIS) {
      long known =
          expectedByPeers.entrySet().stream()
              .filter(
                  peer ->
                      peer.getKey() == teller || nanos() - peer.getValue().freshUntilNanos() < 0)
              .mapToLong(peer -> peer.getValue().offsetMillis())
              .reduce(estimate.wasAgreed() ? estimate.offsetMillis() : ownOffset, Math::max);
      absences.isBehindPeer(offsetMillis - known);
    }
  }

  private Estimate current() {
    if (absences.sleptNanos() != countedSleepNanos) {
      addSleeps();
    }
    return estimate;
  }

  /** The date goes on by a sleep. For the shards that is a jump, so no key ages by it. */
  private synchronized void addSleeps() {
    long slept = absences.sleptNanos();
    if (slept != countedSleepNanos) {
      long millis = millisOf(slept - countedSleepNanos);
      long offset = estimate.offsetMillis() + millis;
      DateJumps jumps = jumpsWith(offset, nanos());
      samples.clear();
      estimate = new Estimate(offset, estimate.wasAgreed(), nanos(), jumps);
      countedSleepNanos = slept;
    }
  }

  /**
   * Compares the clocks anew. Called many times a second.
   *
   * @param nodes all that the map has; none before this node has joined a cluster
   */
  public synchronized void compare(List<Long> nodes) {
    addSleeps();
    long now = nanos();
    samples.keySet().retainAll(nodes);
    expectedByPeers.keySet().retainAll(nodes);
    samples.put(self, new Sample(ownOffsetMillis(), now + FRESH_NANOS));
    samples.values().removeIf(sample -> now - sample.freshUntilNanos() >= 0);
    List<Sample> plausible =
        samples.values().stream()
            .filter(sample -> isPlausible(millisOf(now) + sample.offsetMillis()))
            .sorted(Comparator.comparingLong(Sample::offsetMillis))
            .toList();
    List<Sample> agreeing = largestGroup(plausible);
    if (nodes.contains(self) && agreeing.size() > nodes.size() / 2) {
      follow(agreeing, nodes.size() / 2 + 1, now);
      return;
    }
    wentBackNanos = OptionalLong.empty();
    conflicting = isInConflict(plausible, nodes.size()) ? plausible : List.of();
    estimate =
        estimate.wasAgreed()
            ? unconfirmed(now)
            : guess(plausible.isEmpty() ? ownOffsetMillis() : medianOffset(plausible));
  }

  /** Whether a clock is far from the median, and no majority of all nodes is near it. */
  private static boolean isInConflict(List<Sample> sorted, int nodes) {
    long near =
        sorted.stream()
            .filter(
                sample -> Math.abs(sample.offsetMillis() - medianOffset(sorted)) <= CONFLICT_MILLIS)
            .count();
    return near < sorted.size() && near <= nodes / 2;
  }

  private static List<Sample> largestGroup(List<Sample> sorted) {
    List<Sample> largest = List.of();
    int first = 0;
    for (int last = 0; last < sorted.size(); last++) {
      while (sorted.get(last).offsetMillis() - sorted.get(first).offsetMillis()
          > TOLERANCE_MILLIS) {
        first++;
      }
      if (last - first >= largest.size()) {
        largest = sorted.subList(first, last + 1);
      }
    }
    return largest;
  }

  /**
   * A jump back is accepted only when no node's answers from before it are fresh. Otherwise:
   *
   * <ol>
   *   <li>All clocks go back by a day, and a leader logs the new date.
   *   <li>The next leader still has the old date, finds a gap of a day, and expires keys.
   * </ol>
   */
  private void follow(List<Sample> agreeing, int majority, long now) {
    long offset = medianOffset(agreeing);
    long change = estimate.wasAgreed() ? offset - estimate.offsetMillis() : 0;
    boolean hasOthers = majority > 1;
    if (hasOthers && change < -TOLERANCE_MILLIS && now - wentBackNanos.orElse(now) <= FRESH_NANOS) {
      wentBackNanos = OptionalLong.of(wentBackNanos.orElse(now));
      estimate = unconfirmed(now);
      return;
    }
    wentBackNanos = OptionalLong.empty();
    countAbsence(self, offset);
    DateJumps jumps = jumpsWith(offset, now);
    long[] freshFor =
        agreeing.stream().mapToLong(sample -> sample.freshUntilNanos() - now).sorted().toArray();
    estimate = new Estimate(offset, true, now + freshFor[freshFor.length - majority], jumps);
  }

  /** The jumps so far, and the change to this offset if it is one. */
  private DateJumps jumpsWith(long offsetMillis, long now) {
    long change = offsetMillis - estimate.offsetMillis();
    return estimate.wasAgreed() && Math.abs(change) > TOLERANCE_MILLIS
        ? estimate.jumps().plus(millisOf(now) + offsetMillis, change)
        : estimate.jumps();
  }

  /** Of two dates the earlier one does less harm: keys live longer, and versions can catch up. */
  private static long medianOffset(List<Sample> sorted) {
    return sorted.get((sorted.size() - 1) / 2).offsetMillis();
  }

  private Estimate unconfirmed(long now) {
    return new Estimate(estimate.offsetMillis(), true, now, estimate.jumps());
  }

  private Estimate guess(long offsetMillis) {
    return new Estimate(offsetMillis, false, nanos(), DateJumps.NONE);
  }

  private long dateBy(Estimate current) {
    long expected = millisOf(nanos()) + current.offsetMillis();
    long ownDate = own.wallMillis();
    return Math.abs(ownDate - expected) <= NOISE_MILLIS ? ownDate : expected;
  }

  private long ownOffsetMillis() {
    return own.wallMillis() - millisOf(nanos());
  }

  private static long millisOf(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
