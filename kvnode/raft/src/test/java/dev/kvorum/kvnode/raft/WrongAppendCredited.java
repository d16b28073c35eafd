package dev.kvorum.kvnode.raft;

/** Code of a mutant: a reply counts for the newest append in flight, whichever it answers. */
public final class WrongAppendCredited {

  private WrongAppendCredited() {}

  static void appended(FollowerProgress peer, long index, long logBase) {
    peer.appended(
        peer.isProbing() || peer.awaitsSnapshot() ? index : Math.max(index, peer.next() - 1),
        logBase);
  }
}
