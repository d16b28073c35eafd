package dev.kvorum.chaos.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A directed graph of numbered nodes, in which an edge says what comes first. */
final class PrecedenceGraph {
  private final List<List<Integer>> successors;
  private final List<List<Integer>> predecessors;

  PrecedenceGraph(int nodes) {
    successors = Stream.<List<Integer>>generate(ArrayList::new).limit(nodes).toList();
    predecessors = Stream.<List<Integer>>generate(ArrayList::new).limit(nodes).toList();
  }

  void link(int first, int second) {
    successors.get(first).add(second);
    predecessors.get(second).add(first);
  }

  /**
   * A short cycle in the order of its edges, if there is any.
   *
   * @param isFree nodes that add nothing to its length
   */
  Optional<List<Integer>> cycle(IntPredicate isFree) {
    int[] open = unorderedPredecessors();
    return IntStream.range(0, open.length)
        .filter(node -> open[node] > 0)
        .boxed()
        .findFirst()
        .map(node -> shortestCycleThrough(onCycleBefore(node, open), isFree));
  }

  /** Sorts topologically, and counts the predecessors of each node that are left. */
  private int[] unorderedPredecessors() {
    int[] open = predecessors.stream().mapToInt(List::size).toArray();
    Deque<Integer> ready = new ArrayDeque<>();
    IntStream.range(0, open.length).filter(node -> open[node] == 0).forEach(ready::add);
    for (Integer node = ready.poll(); node != null; node = ready.poll()) {
      for (int next : successors.get(node)) {
        if (--open[next] == 0) {
          ready.add(next);
        }
      }
    }
    return open;
  }

  /** Each node that is left has a predecessor that is left, so a walk backwards ends in a cycle. */
  private int onCycleBefore(int start, int[] open) {
    Set<Integer> seen = new HashSet<>();
    int node = start;
    while (seen.add(node)) {
      node =
          predecessors.get(node).stream()
              .filter(before -> open[before] > 0)
              .findFirst()
              .orElseThrow();
    }
    return node;
  }

  private List<Integer> shortestCycleThrough(int start, IntPredicate isFree) {
    Map<Integer, Integer> cameFrom = new HashMap<>();
    Deque<Integer> reached = new ArrayDeque<>(List.of(start));
    while (!cameFrom.containsKey(start)) {
      int node = reached.remove();
      for (int next : successors.get(node)) {
        if (cameFrom.putIfAbsent(next, node) != null) {
          continue;
        }
        if (isFree.test(next)) {
          reached.addFirst(next);
        } else {
          reached.addLast(next);
        }
      }
    }
    Deque<Integer> cycle = new ArrayDeque<>();
    int node = start;
    do {
      node = Objects.requireNonNull(cameFrom.get(node));
      cycle.addFirst(node);
    } while (node != start);
    return List.copyOf(cycle);
  }
}
