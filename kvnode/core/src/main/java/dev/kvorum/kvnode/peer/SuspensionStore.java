package dev.kvorum.kvnode.peer;

import java.util.OptionalLong;

/**
 * Stores a node's suspension on its disk, so that it survives restarts. Otherwise:
 *
 * <ol>
 *   <li>An old copy of a disk is refused, and its process ends.
 *   <li>Each restart raises its boot counter, until the old copy passes for the newest.
 * </ol>
 *
 * <p>A failed write ends the process. Callers use one thread at a time.
 */
public interface SuspensionStore {

  /** For nodes without a disk. */
  SuspensionStore NONE =
      new SuspensionStore() {
        @Override
        public OptionalLong boot() {
          return OptionalLong.empty();
        }

        @Override
        public void set(long boot) {}

        @Override
        public void clear() {}
      };

  /** The boot that this node showed when it was refused; empty if it isn't suspended. */
  OptionalLong boot();

  /** Durable when it returns. */
  void set(long boot);

  /** Durable when it returns. */
  void clear();
}
