package dev.kvorum.kvnode.shard.replica.background;

import dev.kvorum.kvnode.clock.Clock;

/**
 * Work on a background thread that rests between its steps, for as long as the node's pace says.
 */
public final class PacedWork {

  private final BackgroundQueues background;
  private final Clock clock;
  private long begunAt;

  /** The first step begins now. */
  public PacedWork(BackgroundQueues background, Clock clock) {
    this.background = background;
    this.clock = clock;
    begunAt = clock.nanos();
  }

  /** Ends a step that has read or written so many bytes. The next one begins when this returns. */
  public void rest(long bytes) {
    background.rest(bytes, clock.nanos() - begunAt);
    begunAt = clock.nanos();
  }
}
