package dev.kvorum.client.call;

/**
 * Where the calls for a key should go.
 *
 * @param shard that had the key when the call began
 */
public record Route(Leaders leaders, int hash, long shard) {
  /** Until the answer begins, the {@link RouteRefresher} may close the connection. */
  void beginAbortable(Connection connection) {
    leaders.abortable.put(connection, new Leaders.Sent(hash, System.nanoTime()));
  }

  /** Returns false if the connection is closed, or is about to be. */
  boolean endAbortable(Connection connection) {
    return leaders.abortable.remove(connection) != null;
  }
}
