package dev.kvorum.kvnode.engine.memory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Estimates the replaced and deleted pairs that the open views of an engine keep on the heap. */
final class OpenViews {
  private final Set<Opening> open = ConcurrentHashMap.newKeySet();

  /** The size of all pairs that were ever replaced or deleted. One thread writes it. */
  private volatile long droppedBytes;

  private final class Opening {
    private final long droppedBefore = droppedBytes;
    private final long viewBytes;

    private Opening(long viewBytes) {
      this.viewBytes = viewBytes;
    }
  }

  /** Counts a view of this size until the returned task has run. */
  Runnable open(long viewBytes) {
    var opening = new Opening(viewBytes);
    open.add(opening);
    return () -> open.remove(opening);
  }

  void dropped(long bytes) {
    droppedBytes += bytes;
  }

  long pinnedBytes() {
    long most = 0;
    for (Opening opening : open) {
      most = Math.max(most, Math.min(opening.viewBytes, droppedBytes - opening.droppedBefore));
    }
    return most;
  }
}
