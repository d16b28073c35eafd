package dev.kvorum.kvnode.sim.world;

/** The power fails while a process uses its disk. The production code must not catch it. */
public final class PowerCut extends Error {

  private static final long serialVersionUID = 1;

  PowerCut() {
    super("the power fails", null, false, false);
  }
}
