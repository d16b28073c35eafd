package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerRefusal.Reason;
import java.util.Optional;

/** Decides whether two nodes may talk, by the same rules at both ends of a connection. Pure. */
final class PeerAdmission {

  private PeerAdmission() {}

  /**
   * The reason to refuse the node that sent this hello; empty if it is admitted. The sender of a
   * one-shot request may belong to no cluster, and need not know which node it asks; a node of
   * another cluster is refused.
   *
   * @param bootSeen the highest boot counter seen from that node, 0 if it is new
   */
  static Optional<PeerRefusal> refusal(PeerIdentity self, Hello hello, long bootSeen) {
    PeerIdentity other = hello.self();
    boolean oneShot = hello.purpose() == Hello.Purpose.ONE_SHOT;
    if (oneShot && self.cluster().isEmpty() && other.cluster().isEmpty()) {
      return Optional
          .empty(); // they may form a cluster; also lets a node recognize its own address
    }
    if (!oneShot && hello.expected() != self.node()) {
      return Optional.of(wrongNode(hello.expected(), self.node()));
    }
    if (other.node() == self.node() && oneShot) {
      return refuse(Reason.SAME_NODE, "that is node %s itself", name(self.node()));
    }
    if (other.node() == self.node()) {
      return refuse(Reason.SAME_NODE, "two processes claim to be node %s", name(self.node()));
    }
    if (self.cluster().isEmpty() || !oneShot && other.cluster().isEmpty()) {
      long outside = self.cluster().isEmpty() ? self.node() : other.node();
      return refuse(Reason.NO_CLUSTER, "node %s belongs to no cluster yet", name(outside));
    }
    if (other.cluster().isPresent() && !self.cluster().equals(other.cluster())) {
      return refuse(
          Reason.OTHER_CLUSTER,
          "node %s is of cluster %s, node %s of %s",
          name(other.node()),
          other.cluster().get(),
          name(self.node()),
          self.cluster().get());
    }
    if (other.boot() < bootSeen) {
      return refuse(
          Reason.OLD_BOOT,
          "node %s shows boot %d and has shown %d: its disk is an old copy, let it join as a new"
              + " node",
          name(other.node()),
          other.boot(),
          bootSeen);
    }
    return Optional.empty();
  }

  /**
   * Refuses a node that shows a shorter running time than it has shown to this one before. A node
   * that doesn't know whom it asks shows none.
   */
  static Optional<PeerRefusal> oldDisk(PeerIdentity self, Hello hello, long secondsSeen) {
    if (hello.expected() != self.node() || hello.run().seconds() >= secondsSeen) {
      return Optional.empty();
    }
    return refuse(
        Reason.OLD_BOOT,
        "node %s has already run for %d s longer than its disk knows: that disk is an old copy, let"
            + " it join as a new node",
        name(hello.self().node()),
        secondsSeen - hello.run().seconds());
  }

  /** Uses a reason that every version treats as temporary. */
  static PeerRefusal stillAnswers(long node, PeerAddress original) {
    return new PeerRefusal(
        Reason.OTHER,
        "another process of node %s has just answered at %s".formatted(name(node), original));
  }

  static PeerRefusal clone(long node, PeerAddress original, String address) {
    return new PeerRefusal(
        Reason.OLD_BOOT,
        "node %s still answers at %s: the disk at %s is a copy of its disk, let it join as a new node"
            .formatted(name(node), original, address));
  }

  static PeerRefusal removed(long node) {
    return new PeerRefusal(
        Reason.REMOVED,
        "node %s was removed from the cluster: its id never comes back, it may join as a new node"
            .formatted(name(node)));
  }

  static PeerRefusal oldLevel(PeerIdentity self, Hello hello, int required) {
    return new PeerRefusal(
        Reason.OLD_LEVEL,
        "node %s runs %s, and node %s works only beside %s or newer: docs/operate/upgrading.md"
            .formatted(
                name(hello.self().node()),
                FeatureLevel.release(hello.level()),
                name(self.node()),
                FeatureLevel.release(required)));
  }

  /** Names nothing of this node: the sender may be anybody. */
  static PeerRefusal needsTls() {
    return new PeerRefusal(
        Reason.NEEDS_TLS,
        "the node that was dialed requires TLS: give the other the cluster's certificate and tls-nodes");
  }

  /** Uses a reason that every version treats as temporary. */
  static PeerRefusal suspended(long node) {
    return new PeerRefusal(
        Reason.OTHER,
        "node %s was refused by another, and waits until a majority lets it in"
            .formatted(name(node)));
  }

  /** Uses a reason that every version treats as temporary. */
  static PeerRefusal withdrawn(long node) {
    return new PeerRefusal(
        Reason.OTHER,
        "node %s runs on an old copy of its disk, and waits to be re-added".formatted(name(node)));
  }

  /** The refusal of a node that was already suspended before its start. */
  static PeerRefusal refusedBefore() {
    return new PeerRefusal(Reason.OLD_BOOT, "another node had refused this one before its start");
  }

  static PeerRefusal wrongNode(long expected, long found) {
    return new PeerRefusal(
        Reason.WRONG_NODE,
        "expected node %s, but this is node %s".formatted(name(expected), name(found)));
  }

  private static Optional<PeerRefusal> refuse(Reason reason, String because, Object... values) {
    return Optional.of(new PeerRefusal(reason, because.formatted(values)));
  }

  private static String name(long node) {
    return PeerIdentity.name(node);
  }
}
