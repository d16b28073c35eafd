package dev.kvorum.kvnode.meta;

/**
 * The effect of an operation on clients, as counted by the nodes while it ran. Operations that run
 * at the same time count the same requests.
 *
 * @param sinceMillis when counting began, by the clock of the node that led meta then: later than
 *     the operation where another one began it; 0 where nothing was counted
 * @param requests that came to any node
 * @param failed of these, as no replica could serve them in time, or their answer was lost
 * @param longestPauseMillis the longest time that a request looked for a replica to serve it
 * @param bytesMoved in snapshots between nodes, and on a node from one replica to another; only of
 *     its own shards
 */
public record OperationImpact(
    long sinceMillis, long requests, long failed, long longestPauseMillis, long bytesMoved) {

  public static final OperationImpact NONE = since(0);

  /** Nothing has been counted yet. */
  public static OperationImpact since(long millis) {
    return new OperationImpact(millis, 0, 0, 0, 0);
  }

  /** The same, with the counts of another one added. */
  public OperationImpact plus(OperationImpact more) {
    return new OperationImpact(
        sinceMillis,
        requests + more.requests,
        failed + more.failed,
        Math.max(longestPauseMillis, more.longestPauseMillis),
        bytesMoved + more.bytesMoved);
  }
}
