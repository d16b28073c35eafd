package dev.kvorum.kvnode.control.bootstrap;

/** The result of asking at one address of the list. */
public sealed interface BootstrapPeer {

  /** No node answers. */
  record Silent(String because) implements BootstrapPeer {}

  /** A node answers, but not to this question: it is of an older release, or too busy. */
  record StatusUnknown(String identity) implements BootstrapPeer {}

  record Answered(BootstrapStatus status) implements BootstrapPeer {}
}
