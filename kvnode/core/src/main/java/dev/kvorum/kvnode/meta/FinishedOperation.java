package dev.kvorum.kvnode.meta;

/**
 * An operation that has ended.
 *
 * @param why for people
 */
public record FinishedOperation(
    Operation operation, End end, String why, OperationImpact receipt, long endedAtMillis) {

  public enum End {
    DONE,
    ABORTED
  }
}
