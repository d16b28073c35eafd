package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One page of a range, from the shards of its keyspace that can have keys in it. It asks each other
 * node once, and reads the replicas here last. If a replica can't answer, it drops all rows and
 * begins again with another one. A cursor holds only keys, so the next page may come from other
 * shards.
 */
final class PageRequest implements RequestRetry.Request<List<ShardDescriptor>, ScanResult> {

  /** How many other nodes are asked at once; each sends a row at least, however large. */
  private static final int WAVE_NODES = 16;

  private final ShardOwners owners;
  private final NodeContext node;
  private final ReplicaSelector replicas;
  private final Executor threads;
  private final ScanRequest request;
  private final Supplier<Outcome.Refusal> withoutKeyspace;

  /** By shard, how often its replicas have failed this request. */
  private final Map<Long, Integer> failures = new HashMap<>();

  /** How often the answers made no page: any of the replicas may be behind. */
  private int incompleteRounds;

  private Outcome.Refusal whenTimedOut = new Outcome.NoLeader();

  /**
   * @param threads runs each task on a thread of its own
   * @param withoutKeyspace the outcome if the map has no such keyspace
   */
  PageRequest(
      ShardOwners owners,
      ReplicaSelector replicas,
      Executor threads,
      ScanRequest request,
      Supplier<Outcome.Refusal> withoutKeyspace) {
    this.owners = owners;
    node = owners.node();
    this.replicas = replicas;
    this.threads = threads;
    this.request = request;
    this.withoutKeyspace = withoutKeyspace;
  }

  @Override
  public Attempt<ScanResult> send(List<ShardDescriptor> shards, int attempt, long deadlineNanos) {
    return node.local()
        .scanMemory()
        .gather(
            shards.getFirst().keyspace(),
            deadlineNanos,
            memory -> new Round(memory, attempt, deadlineNanos).read(shards))
        .<Attempt<ScanResult>>map(
            found ->
                found instanceof ScanResult.Refused(Outcome.Locked _)
                    ? new Attempt.Locked<>(found)
                    : new Attempt.Done<>(found, true))
        .orElseGet(Attempt.NoLeader::new);
  }

  @Override
  public ScanResult timedOut() {
    return new ScanResult.Refused(whenTimedOut);
  }

  @Override
  public ScanResult withoutTarget() {
    return new ScanResult.Refused(withoutKeyspace.get());
  }

  private int failuresOf(ShardDescriptor shard) {
    return incompleteRounds + failures.getOrDefault(shard.id(), 0);
  }

  /** Asks one replica of each shard. */
  private final class Round {

    private final PageBuilder draft = new PageBuilder(request);
    private final ScanMemory.Reservation memory;
    private final int attempt;
    private final long deadlineNanos;

    Round(ScanMemory.Reservation memory, int attempt, long deadlineNanos) {
      this.memory = memory;
      this.attempt = attempt;
      this.deadlineNanos = deadlineNanos;
    }

    /**
     * Empty if the caller must try again. Shards that have failed come first: while one has no
     * leader, no rows of the others are read or held.
     */
    Optional<ScanResult> read(List<ShardDescriptor> shards) {
      long attemptEndNanos = untilNanos();
      List<ShardDescriptor> asked = draft.stillToAsk(shards);
      Map<Boolean, List<ShardDescriptor>> byFailure =
          asked.stream()
              .collect(Collectors.partitioningBy(shard -> failures.containsKey(shard.id())));
      Optional<ShardScan> failure =
          ask(byFailure.getOrDefault(true, List.of()), asked.size())
              .or(() -> ask(byFailure.getOrDefault(false, List.of()), asked.size()))
              .or(() -> draft.isWhole() ? Optional.empty() : ask(successors(asked), asked.size()));
      if (failure.isEmpty()) {
        Optional<ScanResult> page = draft.page();
        incompleteRounds += page.isEmpty() ? 1 : 0;
        return page;
      }
      if (failure.get() instanceof ShardScan.Refused(Outcome.Busy busy)
          && node.clock().nanos() - attemptEndNanos >= 0) {
        whenTimedOut = busy; // only this attempt has run out of time in a queue
        return Optional.empty();
      }
      return failure.get() instanceof ShardScan.Refused(Outcome.Refusal why)
              && !(why instanceof Outcome.NoLeader)
          ? Optional.of(new ScanResult.Refused(why))
          : Optional.empty();
    }

    /** The shards that may have taken over what no answer covers, before the map says so. */
    private List<ShardDescriptor> successors(List<ShardDescriptor> asked) {
      HashRange hashes = PartitionKey.hashesOf(request.range());
      return hashes.size() == 1
          ? owners.successor(asked.getFirst(), (int) hashes.from()).stream().toList()
          : draft.stillToAsk(owners.planned(asked.getFirst().keyspace()));
    }

    /** Returns the first failure. In the memory of the largest page it asks one node at a time. */
    private Optional<ShardScan> ask(List<ShardDescriptor> shards, int allShards) {
      if (shards.isEmpty()) {
        return Optional.empty();
      }
      ScanTargets targets =
          ScanTargets.select(shards, replicas, PageRequest.this::failuresOf, node);
      Optional<LocalScan> early =
          targets.remote().isEmpty() || memory.isForLargestPage()
              ? Optional.empty()
              : targets.local().map(this::localScan);
      early.ifPresent(LocalScan::prepare);
      Optional<ShardScan> failure = askOthers(targets.remote(), allShards);
      if (targets.local().isEmpty()) {
        return failure;
      }
      ScanTargets.Group<LocalShard> here = targets.local().get();
      if (failure.isPresent()) {
        early.flatMap(LocalScan::refusal).ifPresent(refusal -> note(here, refusal));
        return failure;
      }
      ShardScan answer =
          early.orElseGet(() -> localScan(here)).read(shareOf(here, allShards), memory);
      note(here, answer);
      return draft.mergeUnlessFailed(List.of(answer));
    }

    private LocalScan localScan(ScanTargets.Group<LocalShard> group) {
      return new LocalScan(
          node.local(), threads, group.replicas(), request.consistency(), untilNanos());
    }

    private Optional<ShardScan> askOthers(
        List<ScanTargets.Group<RemoteShard>> others, int allShards) {
      int wave = memory.tryUseThreads(Math.min(others.size(), WAVE_NODES)) ? WAVE_NODES : 1;
      Optional<ShardScan> failure = Optional.empty();
      for (int from = 0; from < others.size() && failure.isEmpty(); from += wave) {
        List<ScanTargets.Group<RemoteShard>> groups =
            others.subList(from, Math.min(others.size(), from + wave));
        List<ShardScan> answers = Parallel.map(groups, group -> askNode(group, allShards), threads);
        for (int i = 0; i < groups.size(); i++) {
          note(groups.get(i), answers.get(i));
        }
        failure = draft.mergeUnlessFailed(answers);
      }
      return failure;
    }

    private ShardScan askNode(ScanTargets.Group<RemoteShard> group, int allShards) {
      List<Long> shards = group.shards().stream().map(ShardDescriptor::id).toList();
      return group
          .replicas()
          .getFirst()
          .scan(shards, shareOf(group, allShards), memory::add, untilNanos());
    }

    private long untilNanos() {
      return replicas.attemptUntil(deadlineNanos, attempt);
    }

    private ScanRequest shareOf(ScanTargets.Group<?> group, int allShards) {
      return request.shareOf(group.shards().size(), allShards).within(draft.remainingRange());
    }

    /** Records which replicas have answered, and which can't. */
    private void note(ScanTargets.Group<?> group, ShardScan answer) {
      for (int i = 0; i < group.shards().size(); i++) {
        ShardDescriptor shard = group.shards().get(i);
        boolean hasFailed =
            answer instanceof ShardScan.Unavailable(List<Long> failed)
                ? failed.contains(shard.id())
                : answer instanceof ShardScan.Refused(Outcome.NoLeader _);
        if (hasFailed || !(answer instanceof ShardScan.Unavailable)) {
          replicas.answered(shard, group.replicas().get(i), !hasFailed);
        }
        if (hasFailed) {
          failures.merge(shard.id(), 1, Integer::sum);
        }
      }
    }
  }
}
