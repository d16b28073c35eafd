package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.backup.SurvivorReport.Condition;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.LocalSurvivors;
import dev.kvorum.kvnode.shard.hosting.LocalSurvivors.Stage;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.read.SurvivorRows;
import dev.kvorum.kvnode.shard.replica.LogEnd;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.ReadHost;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Reads the survivors of this node for {@link RecoveryRequest}s. Thread-safe. */
public final class SurvivorReader {

  private final ReadHost host;
  private final LongFunction<Optional<LocalSurvivors.Found>> survivors;
  private final int pageBytesMax;

  /**
   * @param survivors finds one by the id of its replica
   */
  public SurvivorReader(
      ReadHost host, LongFunction<Optional<LocalSurvivors.Found>> survivors, int pageBytesMax) {
    this.pageBytesMax = pageBytesMax;
    this.host = host;
    this.survivors = survivors;
  }

  /** A replica that ends meanwhile gives no answer. */
  void describe(long id, Consumer<SurvivorReport> answer) {
    LocalSurvivors.Found found =
        survivors
            .apply(id)
            .orElseGet(() -> new LocalSurvivors.Found(Stage.APPLYING, host.local().replica(id)));
    Optional<RaftReplica> open = found.replica().filter(replica -> !replica.hasEnded());
    NodeHealth health = host.local().health().own();
    boolean isDamaged =
        health.damageOf(id).filter(NodeHealth.DamagedReplica::isDamaged).isPresent();
    if (health.isLogDamaged()) {
      answer.accept(SurvivorReport.of(Condition.LOG_DAMAGED));
    } else if (isDamaged || open.filter(RaftReplica::isStateMissing).isPresent()) {
      answer.accept(SurvivorReport.of(Condition.DAMAGED));
    } else if (open.isPresent()) {
      RaftReplica replica = open.get();
      replica.findLogEnd(end -> answer.accept(report(replica, found.stage(), end)));
    } else {
      answer.accept(
          SurvivorReport.of(
              switch (found.stage()) {
                case ABSENT -> Condition.ABSENT;
                case STUCK -> Condition.STUCK;
                case APPLYING, COMPLETE -> Condition.CHANGING;
              }));
    }
  }

  private SurvivorReport report(RaftReplica replica, Stage stage, LogEnd end) {
    KeyValueMachine machine = replica.machine().keyValues().orElseThrow();
    Optional<ShardState> state = machine.shardState();
    // In its first epoch, a shard without a write may be a successor that awaits its first page.
    boolean hasAllKeys =
        state
            .filter(shard -> !shard.settings().loading())
            .filter(
                shard ->
                    shard.epoch() > ShardDescriptor.FIRST_EPOCH
                        || machine.wasWritten()
                        || wasFormedWithTheCluster(replica.shard()))
            .isPresent();
    boolean isBlank = end.position().index() == 0;
    Condition condition =
        switch (stage) {
          case COMPLETE -> hasAllKeys ? Condition.COMPLETE : Condition.INCOMPLETE;
          case STUCK -> Condition.STUCK;
          case APPLYING, ABSENT -> isBlank ? Condition.INCOMPLETE : Condition.CHANGING;
        };
    return new SurvivorReport(
        condition,
        end,
        state.map(ShardState::range),
        state.flatMap(ShardState::frozen).isPresent(),
        machine.version(),
        replica.isEngineFree() ? replica.pairBytes() : 0);
  }

  /** Such a shard is no successor: the versions of a successor begin above those of its shard. */
  private boolean wasFormedWithTheCluster(long shard) {
    return host.map()
        .shard(shard)
        .filter(found -> found.settings().versionsAbove() == 0)
        .isPresent();
  }

  CutReply page(RecoveryRequest.ReadPage request, int bytesMax) {
    return read(
        request.source(),
        machine ->
            new CutReply.Page(
                new SurvivorRows(machine, request.range(), request.versionsAbove())
                    .pageAfter(request.progress(), Math.min(bytesMax, pageBytesMax))
                    .encode()));
  }

  /** Reads a survivor if it has exactly the state that was chosen. */
  CutReply read(Recoveries.Source source, Function<KeyValueMachine, CutReply> read) {
    return survivors
        .apply(source.replica())
        .flatMap(LocalSurvivors.Found::replica)
        .filter(replica -> replica.isComplete() && !replica.hasEnded())
        .filter(replica -> replica.status().applied() == source.index())
        .flatMap(replica -> replica.machine().keyValues())
        .map(read)
        .orElseGet(() -> new CutReply.Failed("its survivor has yet to apply its log again"));
  }
}
