package dev.kvorum.operator.api;

/** The version of this operator, and of the nodes that it starts by default. */
public final class OperatorVersion {

  /** A copy of the build's version, as annotations need a constant; {@code .ci/version} sets it. */
  public static final String NUMBER = "0.8.0";

  /** The floor: the lowest feature level of a cluster that this operator manages. */
  public static final int OLDEST_LEVEL = 7;

  /** The release that brought that level. */
  public static final String OLDEST_RELEASE = "0.7.0";

  private OperatorVersion() {}
}
