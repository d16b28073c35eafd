package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.compare.ComparisonReply.Page;
import dev.kvorum.kvnode.compare.ComparisonReply.Pairs;
import dev.kvorum.kvnode.compare.ComparisonSender.Call;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.background.Throttle;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** Compares the voters of one shard from its first page to its last. It blocks its thread. */
final class ComparisonAttempt {
  /** An attempt fails if no page is compared for so long. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();
  private static final int PARTS_OF_REST = 19;

  private final ShardDescriptor shard;
  private final ComparisonOptions options;
  private final ComparisonSender sender;
  private final Clock clock;
  private final BooleanSupplier isWanted;
  private final Findings findings;
  private final Throttle throttle;
  private Optional<byte[]> from = Optional.of(new byte[0]);
  private long progressNanos;

  /**
   * @param isWanted false once its result would no longer count
   */
  ComparisonAttempt(
      ShardDescriptor shard,
      ComparisonOptions options,
      ComparisonSender sender,
      Clock clock,
      BooleanSupplier isWanted) {
    this.shard = shard;
    this.options = options;
    this.sender = sender;
    this.clock = clock;
    this.isWanted = isWanted;
    findings = new Findings(shard);
    progressNanos = clock.nanos();
    throttle = new Throttle(PARTS_OF_REST, progressNanos);
  }

  /**
   * Goes on at a new index every few seconds, since an open view grows LMDB's file and pins
   * memtables.
   *
   * @throws ComparisonFailedException unless every voter has answered for every page (safety rule
   *     C9)
   */
  Findings run() {
    while (from.isPresent()) {
      long index = propose();
      long until = clock.nanos() + options.viewNanos();
      boolean hasViews;
      do {
        hasViews = comparePage(index);
      } while (hasViews && from.isPresent() && clock.nanos() - until < 0);
    }
    return findings;
  }

  /** Returns the index at which all replicas take a view. */
  private long propose() {
    List<Long> nodes = shard.votingNodes();
    OptionalLong hint = OptionalLong.empty();
    for (int turn = 0; ; turn++) {
      long node = hint.orElse(nodes.get(turn % nodes.size()));
      ComparisonReply reply =
          sender
              .send(List.of(new Call(node, new ComparisonRequest.Propose(shard.id()))))
              .getFirst();
      if (reply instanceof ComparisonReply.Proposed(long index)) {
        return index;
      }
      hint =
          reply instanceof ComparisonReply.NotLeader(OptionalLong leader)
              ? leader
              : OptionalLong.empty();
      if (turn > 0) {
        pause("it has no leader");
      }
    }
  }

  /** Returns false if a voter has no view at this index: the page is then compared at another. */
  private boolean comparePage(long index) {
    clock.sleepNanos(this, throttle.restNanos(clock.nanos()));
    Optional<Map<Placement, Page>> found = read(index, Page.class);
    if (found.isEmpty()) {
      return false;
    }
    Map<Placement, Page> pages = found.get();
    if (findings.wantsPairs(pages)) {
      Optional<Map<Placement, Pairs>> listings = read(index, Pairs.class);
      if (listings.isEmpty()) {
        return false;
      }
      findings.nameKeys(
          pages.values(), listings.get().values().stream().map(Pairs::pairs).toList());
    }
    from = findings.judge(pages);
    progressNanos = clock.nanos();
    throttle.worked(
        pages.values().stream().mapToLong(Page::readNanos).max().orElse(0), progressNanos);
    return true;
  }

  /** The answers of all readable voters; empty if one has no view at this index. */
  private <T extends ComparisonReply> Optional<Map<Placement, T>> read(long index, Class<T> kind) {
    Map<Placement, T> answers = new LinkedHashMap<>();
    for (List<Placement> missing = findings.readable(); !missing.isEmpty(); ) {
      checkWanted();
      List<ComparisonReply> replies =
          sender.send(
              missing.stream().map(voter -> call(voter, index, kind == Pairs.class)).toList());
      for (int i = 0; i < replies.size(); i++) {
        ComparisonReply reply = replies.get(i);
        if (kind.isInstance(reply)) {
          answers.put(missing.get(i), kind.cast(reply));
        } else if (reply instanceof ComparisonReply.Unreadable) {
          findings.unreadable(missing.get(i));
        } else if (reply instanceof ComparisonReply.Failed) {
          throw new ComparisonFailedException(
              sender.label(missing.get(i).node()) + " can't read its replica; its log says why");
        } else if (reply instanceof ComparisonReply.Gone) {
          pause(behind(missing.get(i)));
          return Optional.empty();
        }
      }
      missing = findings.readable().stream().filter(voter -> !answers.containsKey(voter)).toList();
      if (!missing.isEmpty()) {
        pause(behind(missing.getFirst()));
      }
    }
    return Optional.of(answers);
  }

  private Call call(Placement voter, long index, boolean listed) {
    return new Call(
        voter.node(),
        new ComparisonRequest.ReadPage(
            voter.replica(), index, from.orElseThrow(), options.pagePairs(), listed));
  }

  private String behind(Placement voter) {
    return "the replica on " + sender.label(voter.node()) + " doesn't keep up";
  }

  private void pause(String why) {
    checkWanted();
    if (clock.nanos() - progressNanos >= PATIENCE_NANOS) {
      throw new ComparisonFailedException(why);
    }
    clock.sleepNanos(this, PAUSE_NANOS);
  }

  private void checkWanted() {
    if (!isWanted.getAsBoolean()) {
      throw new ComparisonFailedException("the shard or the leader of meta has changed");
    }
  }
}
