package dev.kvorum.kvnode.control;

import java.util.Optional;

/** Opens parts of this package to the tests of other packages. */
public final class ControlTestAccess {
  private ControlTestAccess() {}

  /** Makes the reporter's node the coordinator, which has this view. */
  public static void coordinate(NodeReporter reporter, ObservedCluster view) {
    reporter.setClusterView(Optional.of(view));
  }
}
