package dev.kvorum.kvnode.sim.returns;

import java.util.List;

/**
 * A fault in which a node comes back from the past. {@link ReturnedRun} calls the methods in their
 * order, and mixes the steps with those of the other faults of a round.
 */
interface Return {

  /** Steps that lie more than five minutes before the departure. */
  default List<Runnable> preparation() {
    return List.of();
  }

  /**
   * @param returnAt the true time around which the nodes come back
   */
  List<Runnable> departure(long returnAt);

  /** Runs at the beginning of the long wait, while there are no usual faults. */
  default void whileAway() {}

  /** Steps that begin shortly before the nodes come back. */
  List<Runnable> comeback();

  /** Does what an administrator would do afterwards, so that the cluster can heal. */
  default void repair() {}

  /** Checks the healed cluster. */
  default void check() {}
}
