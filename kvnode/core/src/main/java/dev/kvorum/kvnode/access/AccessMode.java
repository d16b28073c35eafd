package dev.kvorum.kvnode.access;

/** How a node treats requests that lack a credential or a right. */
public enum AccessMode {
  /** It serves them, and looks at no credential. */
  OPEN,
  /** It serves them, and counts and logs those that it would refuse. */
  OBSERVE,
  /** It refuses them. */
  ENFORCED
}
