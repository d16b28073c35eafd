package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.shard.route.CarrierThreads;
import dev.kvorum.kvnode.system.ProcessLimits;

/**
 * Tells the JDK how many threads carry virtual ones. Each start of {@code kv} passes here, so this
 * class has no logger: the first one searches all jars for its provider.
 */
public final class CarrierCount {

  private static final int CARRIERS_MIN = 2;

  private CarrierCount() {}

  /**
   * Sets the number of carriers of virtual threads. The JDK takes one for each processor, but with
   * a single one a busy handler starves the connections that share it. Must be called before the
   * first virtual thread; a number on the command line wins.
   */
  public static void set() {
    int processors = Runtime.getRuntime().availableProcessors();
    if (System.getProperty(CarrierThreads.COUNT_PROPERTY) == null) {
      System.setProperty(
          CarrierThreads.COUNT_PROPERTY, Integer.toString(Math.max(CARRIERS_MIN, processors)));
    }
  }

  /**
   * Keeps requests that wait for the disk from taking all threads of the process, as the JDK adds a
   * carrier for each of them. Must be called after {@link #set}, and before the first virtual
   * thread; a number on the command line wins.
   */
  public static void limit(ProcessLimits limits) {
    if (System.getProperty(CarrierThreads.COUNT_MAX_PROPERTY) == null) {
      int count =
          Math.max(
              Integer.getInteger(CarrierThreads.COUNT_PROPERTY, CARRIERS_MIN),
              limits.carriersMax());
      System.setProperty(CarrierThreads.COUNT_MAX_PROPERTY, Integer.toString(count));
    }
  }
}
