package dev.kvorum.kvnode.cli.shell;

/** The exit codes of {@code kv}, on which scripts rely. */
public enum ExitCode {
  OK(0),
  /** There is no such key, or the condition of a write did not hold. */
  NOT_FOUND(1),
  /** The command line itself is wrong; nothing was done. */
  USAGE(2),
  /** No node could be reached, or one refused: the request was not carried out. */
  FAILED(3),
  /** A write was sent and its outcome is unknown: it may be applied, now, later or never. */
  UNKNOWN(4),
  /**
   * The request was carried out, but its output could not be written, for example to a full disk.
   */
  OUTPUT_LOST(5),
  /** A lock was lost, or could not be renewed, while its command ran. */
  LOCK_LOST(6),
  /** A right was taken away, but not all nodes have confirmed it. */
  NOT_EVERYWHERE(7),
  /** A backup, a restore or its plan was refused, and a repeat would be refused too. */
  REFUSED(8);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
