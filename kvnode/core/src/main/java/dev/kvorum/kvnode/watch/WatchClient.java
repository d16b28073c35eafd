package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.io.IOException;
import java.util.Optional;

/** Receives what a {@link ChangeStream} finds, one call after the other. */
public interface WatchClient {

  /**
   * @param cursor where to go on after this change; empty where the cursor of an earlier one holds
   */
  void change(KeyChange change, Optional<WatchCursor> cursor) throws IOException;

  /** As {@link #change}, with the bytes that the {@link WatchContext.Format} has made of it. */
  default void encodedChange(KeyChange change, byte[] encoded, Optional<WatchCursor> cursor)
      throws IOException {
    change(change, cursor);
  }

  /**
   * Tells an existing key after which a broken list can go on. A client that doesn't resume lists
   * takes it as any other key.
   */
  default void keyWithCursor(KeyChange key, ListCursor after) throws IOException {
    change(key, Optional.empty());
  }

  /** All keys that were there when the watch began are told; changes follow. */
  void listed(WatchCursor cursor) throws IOException;

  /**
   * There was no change for a while.
   *
   * @param cursor empty while the keys that are there are told
   */
  void idle(Optional<WatchCursor> cursor) throws IOException;

  /** Why a client has to begin anew. */
  enum Gone {
    /** The history no longer has what follows. */
    HISTORY_GONE,
    HISTORY_OFF,
    KEYSPACE_NOT_FOUND
  }

  /** The watch ends here, and can't go on after its last cursor. */
  void gone(Gone why) throws IOException;

  /** Nothing follows for now. */
  void flush() throws IOException;
}
