package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.util.UUID;

/** The next act of a node with an empty disk, after a look at the others. */
sealed interface BootstrapDecision {

  /**
   * @param reason for people
   */
  record Wait(String reason) implements BootstrapDecision {}

  /** This node is the first, and all others are ready. */
  record Form(BootstrapRecord record) implements BootstrapDecision {}

  /** The cluster was formed with this node. */
  record Adopt(BootstrapRecord record) implements BootstrapDecision {}

  /** The cluster was formed without this node. */
  record Join(UUID cluster) implements BootstrapDecision {}
}
