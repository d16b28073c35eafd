package dev.kvorum.kvnode.sim.returns;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.LeaderlessClients;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * A node that has been away writes a leaderless key with {@code w=one} soon after it wakes, maybe
 * without a network. That write must win against an earlier one of the other nodes. All dates must
 * be right.
 */
final class LaterWrite implements Return {

  /** The node wakes within a second, and then refuses writes for two seconds (safety rule A31). */
  private static final long WRITE_NANOS = 3_300 * MILLI;

  private final ReturnCluster cluster;
  private final SimNode absent;
  private OptionalLong earlierVersion = OptionalLong.empty();
  private long returnAt;

  LaterWrite(ReturnCluster cluster, SimNode absent) {
    this.cluster = cluster;
    this.absent = absent;
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    this.returnAt = returnAt;
    return List.of();
  }

  /** The manual allows a node that has just restarted to be three seconds ahead. */
  @Override
  public void whileAway() {
    EventQueue events = cluster.context.events();
    SimNode other = cluster.anyOf(cluster.others(List.of(absent)));
    events.at(
        returnAt - 4 * SECOND,
        () ->
            write(
                other,
                version -> {
                  if (events.now() < returnAt - 3 * SECOND) {
                    earlierVersion = OptionalLong.of(version);
                  }
                }));
    if (cluster.random.nextBoolean()) {
      events.at(returnAt, () -> events.at(endNanos(), cluster.cutOff(List.of(absent))));
    }
    events.at(returnAt + WRITE_NANOS, () -> write(absent, this::checkLater));
  }

  @Override
  public void repair() {
    cluster.context.events().runUntil(endNanos());
  }

  private long endNanos() {
    return returnAt + WRITE_NANOS + 100 * MILLI;
  }

  private void checkLater(long version) {
    earlierVersion.ifPresent(
        earlier -> {
          SimFailure.check(
              version > earlier, "the later write wins", absent.ordinal(), version, earlier);
          cluster.note("later writes that won", List.of(absent));
        });
  }

  private void write(SimNode node, LongConsumer acknowledged) {
    byte[] key = SimClient.bytes("race" + returnAt);
    var put =
        new Command.Put(
            key, SimClient.bytes("node " + node.ordinal()), Condition.ALWAYS, Optional.empty());
    node.serve(
        store -> {
          if (!node.isOldCopy()
              && store.writeToOne(LeaderlessClients.NAME, put, node.clock().nanos() + SECOND)
                  instanceof Outcome.Replaced(long version)) {
            acknowledged.accept(version);
          }
        });
  }

  @Override
  public List<Runnable> comeback() {
    return List.of();
  }
}
