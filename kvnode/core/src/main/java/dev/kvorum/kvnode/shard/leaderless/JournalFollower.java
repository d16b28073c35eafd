package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the {@link ReplicaCatchUp} of each leaderless replica here, and the {@link ClockExchange}.
 * It has a thread of its own, so that it keeps up with the journals during a sweep of minutes.
 */
public final class JournalFollower implements Runnable {

  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();
  private static final System.Logger LOG = System.getLogger(JournalFollower.class.getName());

  private final CoordinatorContext context;
  private final Absences absences;
  private final ClockExchange clocks;

  /** By replica. */
  private final Map<Long, ReplicaCatchUp> catchUps = new ConcurrentHashMap<>();

  private volatile boolean stopping;

  public JournalFollower(CoordinatorContext context, MessageDispatcher connections) {
    this.context = context;
    absences = new Absences(context.node(), connections);
    clocks = new ClockExchange(context, connections);
  }

  @Override
  public void run() {
    while (!stopping) {
      context.node().map().state().ifPresent(clocks::askDueNodes);
      Collection<RaftReplica> replicas = context.node().local().leaderlessReplicas();
      catchUps.keySet().retainAll(replicas.stream().map(RaftReplica::id).toList());

      replicas.forEach(each -> context.shardOf(each).ifPresent(shard -> follow(each, shard)));
      context.node().clock().parkNanos(this, TICK_NANOS);
    }
  }

  public void stop() {
    stopping = true;
  }

  Absences absences() {
    return absences;
  }

  ReplicaCatchUp of(RaftReplica replica) {
    return catchUps.computeIfAbsent(replica.id(), _ -> new ReplicaCatchUp(replica, absences));
  }

  /** A new replica gets its keys by its first sweep, and shall not fetch them twice. */
  private void follow(RaftReplica replica, ShardDescriptor shard) {
    ReplicaCatchUp catchUp = of(replica);
    if (!new RegisterReader(replica.machine()).hasSwept() || !catchUp.isDue(shard)) {
      return;
    }
    try {
      catchUp.run(new OwnReplica(context, replica, shard, () -> !stopping));
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "shard %d can't copy its missed writes from other nodes".formatted(shard.id()),
          e);
    }
  }
}
