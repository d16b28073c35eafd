package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends this node when others show that its disk is an old copy, or that the cluster has removed it.
 * It first writes that to the disk, for the next start, on a thread of its own: the background
 * threads accept no tasks while the node closes. Only the first call counts.
 *
 * <p>It is also the {@link SuspensionStore}, which keeps a suspicion on the disk until it is
 * proven.
 */
final class NodeTermination implements Termination {

  private static final System.Logger LOG = System.getLogger(NodeTermination.class.getName());

  private final DiskMembership membership;
  private final NodeThreads nodeThreads;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<String> removal = new CompletableFuture<>();
  private volatile boolean wasMember;
  private volatile boolean isGivenUp;
  private volatile boolean hasWithdrawn;

  NodeTermination(DiskMembership membership, NodeThreads nodeThreads) {
    this.membership = membership;
    this.nodeThreads = nodeThreads;
  }

  /** Completes with the reason when the disk says that the cluster has removed this node. */
  CompletableFuture<String> removal() {
    return removal;
  }

  @Override
  public void acknowledged() {
    wasMember = true;
  }

  /**
   * Whether the cluster has taken this run of the node for a member. If so, the node was removed
   * while it ran; otherwise before it started, or it is to come back as a new one.
   */
  boolean wasMember() {
    return wasMember && !isGivenUp;
  }

  /** Ends the process at once: an orderly stop would let it vote until then. */
  @Override
  public void outdated(String because) {
    endOnce(
        () -> {
          membership.markOutdated();
          throw new IllegalStateException("this node's disk is an old copy: " + because);
        });
  }

  /** The node has no connections any more, so its process may stay and say what it waits for. */
  @Override
  public void lostWrites(String because) {
    endOnce(
        () -> {
          membership.markOutdated();
          hasWithdrawn = true;
          LOG.log(
              System.Logger.Level.ERROR,
              "this node takes no part any more: %s (%s)"
                  .formatted(membership.exclusionReason(), because));
        });
  }

  /** Whether the node has withdrawn in this run, and its disk says so. */
  boolean hasWithdrawn() {
    return hasWithdrawn;
  }

  /** The node's replicas have moved to other nodes before, so an orderly stop is safe. */
  @Override
  public void removed(String because) {
    endOnce(
        () -> {
          membership.markRemoved();
          removal.complete(because);
        });
  }

  @Override
  public void givenUp() {
    endOnce(
        () -> {
          membership.markGivenUp();
          isGivenUp = true;
          removal.complete("its log is damaged, and the others have all its data");
        });
  }

  @Override
  public OptionalLong boot() {
    return membership.suspension().boot();
  }

  @Override
  public void set(long boot) {
    orEndProcess(() -> membership.suspension().set(boot));
  }

  @Override
  public void clear() {
    orEndProcess(() -> membership.suspension().clear());
  }

  /**
   * A node whose disk has failed must stop. An exception on the caller's thread doesn't end the
   * process, so a thread of the node's own throws it.
   */
  private void orEndProcess(Runnable change) {
    try {
      change.run();
    } catch (UncheckedIOException e) {
      nodeThreads.start(
          "end",
          () -> {
            throw e;
          });
      throw e;
    }
  }

  private interface DiskUpdate {
    void run() throws IOException;
  }

  private void endOnce(DiskUpdate diskUpdate) {
    if (begun.compareAndSet(false, true)) {
      nodeThreads.start(
          "end",
          () -> {
            try {
              diskUpdate.run();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}
