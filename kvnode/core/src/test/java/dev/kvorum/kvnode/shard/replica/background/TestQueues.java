package dev.kvorum.kvnode.shard.replica.background;

/** Background queues without threads. */
public final class TestQueues {

  private TestQueues() {}

  /** Each task runs at once, and never rests. */
  public static BackgroundQueues immediate() {
    return new BackgroundQueues(Runnable::run, Runnable::run, Runnable::run, (_, _) -> {});
  }
}
