package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Seals the replicas of this node whose shards are fenced, and knows how far they have applied
 * their logs (safety rule D7).
 */
public final class LocalSurvivors {

  /** An entry that waits for so long waits for room, or for a replica that this node lacks. */
  private static final long STUCK_NANOS = Duration.ofSeconds(30).toNanos();

  /** How far a survivor is. */
  public enum Stage {
    APPLYING,
    COMPLETE,
    STUCK,
    /** The node never had it, as its parent has not come as far as the split. */
    ABSENT
  }

  /**
   * @param replica empty while it isn't open
   */
  public record Found(Stage stage, Optional<RaftReplica> replica) {}

  private final long self;
  private final HostedReplicas replicas;
  private final HostingPlanner.Lineage lineage;
  private final Consumer<RaftReplica> unregister;
  private final Clock clock;
  private volatile Map<Long, Found> byReplica = Map.of();
  private List<Long> progress = List.of();
  private long progressedNanos;

  LocalSurvivors(
      long self,
      HostedReplicas replicas,
      HostingPlanner.Lineage lineage,
      Consumer<RaftReplica> unregister,
      Clock clock) {
    this.self = self;
    this.replicas = replicas;
    this.lineage = lineage;
    this.unregister = unregister;
    this.clock = clock;
  }

  /** Empty for a replica that this node doesn't know to be a survivor. Thread-safe. */
  public Optional<Found> find(long replica) {
    return Optional.ofNullable(byReplica.get(replica));
  }

  /** Those that are open. Thread-safe. */
  public List<RaftReplica> running() {
    return byReplica.values().stream().flatMap(found -> found.replica().stream()).toList();
  }

  /** Whether the last review has found a survivor at this stage. Thread-safe. */
  boolean hasAny(Stage stage) {
    return byReplica.values().stream().anyMatch(found -> found.stage() == stage);
  }

  /** Called in the background. It must be repeated while a survivor is applying or stuck. */
  void review(ClusterState state) {
    List<Long> own = state.recoveries().survivorsOn(self).stream().map(Survivor::replica).toList();
    List<RaftReplica> open = own.stream().flatMap(id -> running(id).stream()).toList();
    for (RaftReplica replica : open) {
      if (!replica.isSealed()) {
        unregister.accept(replica);
        replica.seal();
      }
    }
    Stage unfinished = isStuck(own, open) ? Stage.STUCK : Stage.APPLYING;
    // Asked before the pending children are: the last entry of a parent may be a split.
    boolean mayMakeChild =
        unfinished == Stage.APPLYING && own.stream().anyMatch(this::hasMoreToApply);
    Collection<Long> pending = lineage.pendingChildIds();
    Map<Long, Found> found = new TreeMap<>();
    for (long id : own) {
      boolean isAbsent = replicas.find(id).isEmpty() && !mayMakeChild && !pending.contains(id);
      boolean isComplete = running(id).filter(RaftReplica::isComplete).isPresent();
      Stage stage = isAbsent ? Stage.ABSENT : isComplete ? Stage.COMPLETE : unfinished;
      found.put(id, new Found(stage, running(id)));
    }
    byReplica = found;
  }

  private boolean hasMoreToApply(long id) {
    return running(id)
        .map(replica -> !replica.isComplete() && !replica.isStateMissing())
        .orElseGet(() -> replicas.find(id).isPresent());
  }

  private boolean isStuck(List<Long> own, List<RaftReplica> open) {
    List<Long> now = new ArrayList<>(own);
    for (RaftReplica replica : open) {
      now.add(replica.status().applied());
      now.add(replica.snapshotProgress().map(copy -> copy.bytes().doneBytes()).orElse(0L));
      if (replica.machine().engine() instanceof TransferringEngine engine) {
        now.add(engine.progress().map(ByteProgress::doneBytes).orElse(0L));
      }
    }
    if (!now.equals(progress)) {
      progress = now;
      progressedNanos = clock.nanos();
    }
    return clock.nanos() - progressedNanos >= STUCK_NANOS;
  }

  private Optional<RaftReplica> running(long id) {
    return replicas.find(id).flatMap(HostedReplica::running);
  }
}
