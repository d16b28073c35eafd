package dev.kvorum.kvnode.log;

/**
 * The running times that this node and another one have told each other, in seconds. A node that
 * shows less than it has shown before runs on an old copy of its disk (safety rule 3).
 *
 * @param shown the highest running time of this node that the other one may have seen
 * @param seen the highest running time that the other node has shown to this one
 */
public record PeerTimes(long shown, long seen) {

  public static final PeerTimes NONE = new PeerTimes(0, 0);

  public PeerTimes max(PeerTimes other) {
    return new PeerTimes(Math.max(shown, other.shown), Math.max(seen, other.seen));
  }
}
