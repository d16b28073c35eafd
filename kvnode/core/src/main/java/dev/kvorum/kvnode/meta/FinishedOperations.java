package dev.kvorum.kvnode.meta;

import java.util.ArrayList;
import java.util.List;

/**
 * Limits how many ended operations meta remembers. Those that an operator asked for are counted
 * apart: otherwise the many small moves of the balancer would drive out a receipt that an operator
 * waits for.
 */
final class FinishedOperations {

  private FinishedOperations() {}

  static List<FinishedOperation> of(List<FinishedOperation> before, FinishedOperation ended) {
    List<FinishedOperation> all = new ArrayList<>(before);
    all.add(ended);
    long alike = all.stream().filter(other -> isAsked(other) == isAsked(ended)).count();
    if (alike > ClusterState.FINISHED_MAX) {
      all.remove(
          all.stream().filter(other -> isAsked(other) == isAsked(ended)).findFirst().orElseThrow());
    }
    return all;
  }

  private static boolean isAsked(FinishedOperation ended) {
    return ended.operation().course().cause() == OperationCause.ASKED;
  }
}
