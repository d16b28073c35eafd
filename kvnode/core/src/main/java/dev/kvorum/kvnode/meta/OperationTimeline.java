package dev.kvorum.kvnode.meta;

import java.util.ArrayList;
import java.util.List;

/**
 * The cause of an operation and the phases that it has gone through.
 *
 * @param because for people
 * @param phases in the order in which they were entered; the last one is the current one
 */
public record OperationTimeline(OperationCause cause, String because, List<Entered> phases) {

  /**
   * @param atMillis since the epoch of Unix, by the clock of the node that led meta
   */
  public record Entered(OperationPhase phase, long atMillis) {}

  public OperationTimeline {
    phases = List.copyOf(phases);
  }

  static OperationTimeline of(
      OperationCause operationCause, String because, OperationPhase first, long atMillis) {
    return new OperationTimeline(operationCause, because, List.of(new Entered(first, atMillis)));
  }

  public OperationPhase phase() {
    return phases.getLast().phase();
  }

  public long begunAtMillis() {
    return phases.getFirst().atMillis();
  }

  /** When the current phase began. */
  public long enteredAtMillis() {
    return phases.getLast().atMillis();
  }

  OperationTimeline entered(OperationPhase phase, long atMillis) {
    if (phase == phase()) {
      return this;
    }
    List<Entered> more = new ArrayList<>(phases);
    more.add(new Entered(phase, atMillis));
    return new OperationTimeline(cause, because, more);
  }
}
