package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.Projection;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.shard.machine.ShardScan;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * One page of a range, from the shards of its keyspace that can have keys in it. It asks each other
 * node once, and reads the replicas here last. If a replica can't answer, it drops all rows and
 * begins again with another one. A cursor holds only keys, so the next page may come from other
 * shards.
 */
final class PageRequest implements RequestRetry.Request<PageRequest.Shards, ScanResult> {

  /**
   * The shards of a keyspace.
   *
   * @param owners the shards whose ranges cover all hashes
   * @param planned shards that may have taken a range over from one of the owners
   */
  record Shards(List<ShardDescriptor> owners, Supplier<List<ShardDescriptor>> planned) {}

  private final NodeContext node;
  private final ReplicaSelector replicas;
  private final Executor threads;
  private final ScanRequest request;
  private final Supplier<Outcome.Refusal> withoutKeyspace;

  /** By shard, how often its replicas have failed this request. */
  private final Map<Long, Integer> failures = new HashMap<>();

  /**
   * @param threads runs each task on a thread of its own
   * @param withoutKeyspace the outcome if the map has no such keyspace
   */
  PageRequest(
      NodeContext node,
      ReplicaSelector replicas,
      Executor threads,
      ScanRequest request,
      Supplier<Outcome.Refusal> withoutKeyspace) {
    this.node = node;
    this.replicas = replicas;
    this.threads = threads;
    this.request = request;
    this.withoutKeyspace = withoutKeyspace;
  }

  @Override
  public Attempt<ScanResult> send(Shards shards, int attempt, long deadlineNanos) {
    try (var memory = node.local().scanMemory().open(shards.owners().getFirst().keyspace())) {
      Optional<ScanResult> result = new Round(memory, attempt, deadlineNanos).read(shards);
      if (memory.isShort()) {

        result =
            memory.awaitLargestPage(deadlineNanos)
                ? new Round(memory, attempt, deadlineNanos).read(shards)
                : Optional.of(new ScanResult.Refused(new Outcome.Busy()));
      }
      return result
          .<Attempt<ScanResult>>map(found -> new Attempt.Done<>(found, true))
          .orElseGet(Attempt.NoLeader::new);
    }
  }

  @Override
  public ScanResult timedOut() {
    return new ScanResult.Refused(new Outcome.NoLeader());
  }

  @Override
  public ScanResult withoutTarget() {
    return new ScanResult.Refused(withoutKeyspace.get());
  }

  private int failuresOf(ShardDescriptor shard) {
    return failures.getOrDefault(shard.id(), 0);
  }

  /** Asks one replica of each shard. */
  private final class Round {

    private final PageBuilder draft = new PageBuilder(request);
    private final ScanMemory.Reservation memory;
    private final long untilNanos;

    Round(ScanMemory.Reservation memory, int attempt, long deadlineNanos) {
      this.memory = memory;
      untilNanos = replicas.attemptUntil(deadlineNanos, attempt);
    }

    /** Empty if the caller must try again. */
    Optional<ScanResult> read(Shards shards) {
      List<ShardDescriptor> owners = draft.stillToAsk(shards.owners());
      Optional<ShardScan> failure = ask(owners, owners.size());
      if (failure.isEmpty() && !memory.isShort() && !draft.isWhole()) {
        failure = ask(draft.stillToAsk(shards.planned().get()), owners.size());
      }
      if (failure.isEmpty()) {
        return memory.isShort() ? Optional.empty() : draft.page();
      }
      return failure.get() instanceof ShardScan.Refused(Outcome.Refusal why)
              && !(why instanceof Outcome.NoLeader)
          ? Optional.of(new ScanResult.Refused(why))
          : Optional.empty();
    }

    /**
     * Returns the first failure. Within the memory of the largest page it asks one node at a time.
     */
    private Optional<ShardScan> ask(List<ShardDescriptor> shards, int allShards) {
      ScanTargets targets =
          ScanTargets.select(shards, replicas, PageRequest.this::failuresOf, node);
      List<ScanTargets.Group<RemoteShard>> others = targets.remote();
      Optional<LocalScan> here =
          targets
              .local()
              .map(
                  group ->
                      new LocalScan(
                          node.local(),
                          threads,
                          group.replicas(),
                          request.consistency(),
                          untilNanos));
      if (!others.isEmpty()) { here.ifPresent(LocalScan::prepare); }
int wave = memory.isForLargestPage() ? 1 : others.size();
      for (int from = 0; from < others.size(); from += wave) {
        List<ScanTargets.Group<RemoteShard>> groups = others.subList(from, from + wave);
        List<ShardScan> answers = Parallel.map(groups, group -> askNode(group, allShards), threads);
        for (int i = 0; i < wave; i++) {
          note(groups.get(i), answers.get(i));
        }
        Optional<ShardScan> failure = draft.mergeUnlessFailed(answers);
        if (failure.isPresent() || memory.isShort()) {
          return failure;
        }
      }
      return targets
          .local()
          .flatMap(
              group -> {
                ShardScan answer = here.orElseThrow().read(shareOf(group, allShards), memory::add);
                note(group, answer);
                return draft.mergeUnlessFailed(List.of(answer));
              });
    }

    /** Drops an answer for which there is no memory. */
    private ShardScan askNode(ScanTargets.Group<RemoteShard> group, int allShards) {
      ShardScan answer =
          group
              .replicas()
              .getFirst()
              .scan(
                  group.shards().stream().map(ShardDescriptor::id).toList(),
                  shareOf(group, allShards),
                  untilNanos);
      return answer instanceof ShardScan.Page page
              && !memory.add(page.rows().stream().mapToInt(ScanResult.Row::heapBytes).sum())
          ? new ShardScan.KeyNotInShard()
          : answer;
    }

    private ScanRequest shareOf(ScanTargets.Group<?> group, int allShards) {
      ScanRequest share =
          request.shareOf(group.shards().size(), allShards).within(draft.remainingRange());
      return node.map().allows(FeatureLevel.PROJECTIONS) ? share : share.with(Projection.ALL);
    }

    /** Records which replicas have answered, and which can't. */
    private void note(ScanTargets.Group<?> group, ShardScan answer) {
      for (int i = 0; i < group.shards().size(); i++) {
        ShardDescriptor shard = group.shards().get(i);
        boolean hasFailed =
            answer instanceof ShardScan.Unavailable(List<Long> failed)
                ? failed.contains(shard.id())
                : answer instanceof ShardScan.Refused(Outcome.NoLeader _);
        replicas.answered(shard, group.replicas().get(i), !hasFailed);
        if (hasFailed) {
          failures.merge(shard.id(), 1, Integer::sum);
        }
      }
    }
  }
}
