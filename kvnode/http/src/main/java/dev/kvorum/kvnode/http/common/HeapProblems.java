package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.heap.HeapShare;

/** The refusals at the end of a share of the heap. */
public final class HeapProblems {
  public static final Problem REQUESTS =
      of(
          HeapShare.REQUESTS,
          "Split a large batch into smaller ones, send fewer large values at a time, try again later");
  public static final Problem CONNECTIONS =
      of(HeapShare.CONNECTIONS, "Ask another node, close idle connections and watches");
  public static final Problem WATCHES = of(HeapShare.WATCHES, "Ask another node, end some watches");

  private HeapProblems() {}

  private static Problem of(HeapShare share, String remedy) {
    return Problem.of(
        ProblemType.BUSY,
        "Nothing was done: the node's memory for %s is used up. %s, or give the node more memory."
            .formatted(share.label(), remedy));
  }
}
