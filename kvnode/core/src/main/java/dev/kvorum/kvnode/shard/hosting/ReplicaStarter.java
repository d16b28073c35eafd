package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Opening;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Origin;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Absent;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Prepared;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Recovered;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.ReplicaEngine;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Running;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.WithEngine;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Opens and closes the engines of replicas, and builds a replica on its engine. Used in the
 * background.
 */
record ReplicaStarter(
    ReplicaContext context,
    LocalReplicas.Storage storage,
    HostedReplicas replicas,
    LocalLineage lineage,
    LineageExecutor reshaping,
    ReplicaOpener opener,
    JournalMemory journalMemory) {

  /** Lets the lineage read what the engine depends on. */
  void prepare(ClusterState state, ShardDescriptor shard, long replica) {
    Engine engine = engineOf(state, shard, replica).engine();
    if (!shard.isMeta() && !state.isLeaderless(shard)) {
      lineage.add(state, shard, replica, engine);
    }
  }

  /**
   * Returns false if the replica has to wait for disk space, or for another one here.
   *
   * @param run gets the replica when requests and messages can find it
   */
  boolean start(
      ClusterState state, ShardDescriptor shard, long replica, Consumer<RaftReplica> run) {
    ReplicaEngine own = engineOf(state, shard, replica);
    if (context.wal().space().space() != DiskSpace.OK
        && !replicas.phase(replica).startsFromLog()
        && !own.engine().hasRoom()) {
      return false; // a new engine gets its first batch now
    }
    Function<Origin, Opening> opening =
        origin ->
            new Opening(shard, replica, origin, own.keeping(), own.seed(), lineage.urgency(origin));
    Consumer<RaftReplica> register =
        opened -> {
          replicas.enter(replica, new Running(own, opened));
          if (shard.phase().isFenced()) {
            opened.seal(); // before its first turn, in which an only voter would elect itself
          } else if (state.isLeaderless(shard)) {
            storage.registerLeaderless(opened);
          } else {
            storage.register(shard, opened);
          }
          run.accept(opened);
        };
    boolean hasState = !replicas.get(replica).isWithoutState();
    if (shard.isMeta()) {
      Origin first = state.asFormed() ? new Origin.Founder() : new Origin.NewMember();
      register.accept(openMeta(opening.apply(hasState ? first : new Origin.WithoutState()), own));
    } else if (!state.isLeaderless(shard)) {
      Optional<Origin> origin = originOfData(state, shard, replica, own.engine());
      origin.map(opening).ifPresent(known -> openData(known, register));
      return origin.isPresent();
    } else if (hasState) { // otherwise meta replaces it (safety rule L11)
      register.accept(openLeaderless(opening.apply(new Origin.Single()), own));
    }
    return true;
  }

  /** The next start of a replica begins with this log. */
  void recovered(RecoveredReplica log) {
    long id = log.replica();
    replicas.enter(
        id,
        replicas.phase(id) instanceof WithEngine with
            ? new Prepared(with.opened(), true)
            : new Recovered());
    opener.recovered(log);
    lineage.recovered(log);
  }

  /** Takes a replica that doesn't run back to where a start of the node would find it. */
  void reset(long replica) {
    ReplicaPhase phase = replicas.phase(replica);
    if (phase instanceof Prepared) {
      closeEngine(replica, phase.startsFromLog() ? new Recovered() : new Absent());
    }
    if (phase.awaitsStart()) {
      context.damage().byReplica().remove(replica);
      lineage.closed(replica);
    }
  }

  void closeEngine(long replica, ReplicaPhase next) {
    ReplicaPhase before = replicas.phase(replica);
    replicas.enter(replica, next);
    if (before instanceof WithEngine with) {
      with.opened().engine().close();
    }
  }

  /** Opens it if necessary. */
  private ReplicaEngine engineOf(ClusterState state, ShardDescriptor shard, long replica) {
    replicas.addIfAbsent(replica, shard.id(), new Absent());
    HostedReplica hosted = replicas.get(replica);
    if (hosted.phase() instanceof Prepared prepared) {
      return prepared.opened();
    }
    Supplier<Engine> files =
        () ->
            new WatchedEngine(storage.openEngine(state, shard, replica), replica, context.damage());
    Supplier<Engine> newFiles =
        () -> {
          storage.deleteDamagedEngine(state, shard, replica);
          return files.get();
        };
    Engine engine = hosted.isWithoutState() ? new RebuiltEngine(replica, newFiles) : files.get();
    var opened = new ReplicaEngine(engine, storage.keeping(state, shard), storage.nextSeed());
    replicas.enter(replica, new Prepared(opened, hosted.phase().startsFromLog()));
    return opened;
  }

  private RaftReplica openMeta(Opening opening, ReplicaEngine own) {
    return opener.open(
        opening,
        own.engine(),
        (engine, _) ->
            storage.wrap(
                opening.shard(),
                opening.replica(),
                new MetaMachine(engine, context.map()::update)));
  }

  private RaftReplica openLeaderless(Opening opening, ReplicaEngine own) {
    return opener.open(
        opening,
        own.engine(),
        (engine, _) ->
            storage.wrapLeaderless(opening.replica(), new RegisterMachine(engine, journalMemory)));
  }

  private Optional<Origin> originOfData(
      ClusterState state, ShardDescriptor shard, long replica, Engine own) {
    if (!isFounding(state, shard) && lineage.mayComeFromSplit(state, shard, replica)) {
      return Optional.empty();
    }
    LocalReplica local =
        lineage.find(replica).orElseGet(() -> lineage.add(state, shard, replica, own));
    return reshaping.prepare(
        local, isFounding(state, shard) ? new Origin.Founder() : new Origin.NewMember());
  }

  /**
   * The map is as formed only at the first start: a node that has stored a later map has stored its
   * founding replicas in the log before. A replica that is placed later is a founding one only
   * while its shard is {@link ShardPhase#FOUNDING}: any other group may already have any state
   * (safety rule A3).
   */
  private static boolean isFounding(ClusterState state, ShardDescriptor shard) {
    return state.asFormed() || shard.phase() == ShardPhase.FOUNDING;
  }

  private void openData(Opening opening, Consumer<RaftReplica> register) {
    LocalReplica local = lineage.find(opening.replica()).orElseThrow();
    ShardDescriptor shard = opening.shard();
    var machines = new ArrayList<KeyValueMachine>();
    RaftReplica opened =
        opener.open(
            opening,
            local.engine(),
            (engine, founds) -> {
              machines.add(
                  new KeyValueMachine(engine, reshaping, ShardState.founding(shard, founds)));
              return storage.wrap(shard, opening.replica(), machines.getLast());
            });
    reshaping.run(local.with(opened, machines.getFirst()), register);
  }
}
