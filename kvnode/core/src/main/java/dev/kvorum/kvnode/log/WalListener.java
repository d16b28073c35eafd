package dev.kvorum.kvnode.log;

/** Listens to events of the log, on the writer's thread, for metrics. */
public interface WalListener {

  WalListener NONE = new WalListener() {};

  /** A force begins. The time until {@link #forced} is the latency of the disk. */
  default void forcing() {}

  /**
   * A force has succeeded.
   *
   * @param appends number of appends that waited for it: the size of the group commit
   */
  default void forced(int appends) {}
}
