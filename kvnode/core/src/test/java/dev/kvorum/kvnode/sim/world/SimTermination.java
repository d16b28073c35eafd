package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.node.Termination;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.faults.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.OptionalLong;

/** Ends a node that the cluster refuses for good, and checks that it had to end. */
record SimTermination(
    SimContext context, SimNode node, DiskMembership membership, BackgroundQueues background)
    implements Termination {

  @Override
  public void acknowledged() {}

  @Override
  public void outdated(String because) {
    SimFailure.check(
        node.isOldCopy() || isEmptyAndDeceived(),
        "only an old copy of a disk is given up",
        node.id());
    markDiskAndDie(DiskMembership::markOutdated, "old disks given up");
  }

  @Override
  public void lostWrites(String because) {
    SimFailure.check(node.isOldCopy(), "only an old copy of a disk has lost writes", because);
    markDiskAndDie(DiskMembership::markOutdated, "old disks given up");
  }

  @Override
  public void removed(String because) {
    SimFailure.check(
        context.history().hasRemoved(node.id()) || isEmptyAndDeceived(),
        "only a removed node stops as removed",
        node.id());
    markDiskAndDie(DiskMembership::markRemoved, "removed nodes that ended");
  }

  @Override
  public void givenUp() {
    SimFailure.check(
        node.logDamage.isPresent(), "only a node with a damaged log gives up", node.id());
    markDiskAndDie(DiskMembership::markGivenUp, "nodes that joined anew for a damaged log");
  }

  @Override
  public OptionalLong boot() {
    return membership.suspension().boot();
  }

  @Override
  public void set(long boot) {
    membership.suspension().set(boot);
  }

  @Override
  public void clear() {
    membership.suspension().clear();
  }

  /** A node without replicas has no data, and one refusal may be final for it. */
  private boolean isEmptyAndDeceived() {
    return node.map().stream().allMatch(map -> map.isEmpty(node.id()))
        && context.scenario().faults().contains(Fault.IMPOSTOR);
  }

  private interface DiskUpdate {
    void on(DiskMembership membership) throws IOException;
  }

  /** Notes on the disk why this node must not run any more, and ends the process. */
  private void markDiskAndDie(DiskUpdate update, String counted) {
    background.execute(
        () -> {
          try {
            update.on(membership);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          context.totals().count(counted);
          node.after(0, () -> node.die(node.disk()::kill));
        });
  }
}
