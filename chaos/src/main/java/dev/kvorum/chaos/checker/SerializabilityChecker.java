package dev.kvorum.chaos.checker;

import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks that transactions are strictly serializable. A transaction comes before those that read or
 * replace what it wrote, before the one that replaces what it read, and before those that begin
 * after it has ended. A cycle of these relations proves a violation. A transaction with an unknown
 * outcome counts if one of its values was read.
 */
public final class SerializabilityChecker {
  /**
   * @param calls that prove it; for a cycle in its order
   */
  public record Violation(String why, List<TransactionCall> calls) {}

  private record Value(String key, String text) {}

  private final List<TransactionCall> all;
  private final Map<Value, Integer> writers = new HashMap<>();

  /** Transactions by their index, and after them one moment for each that has committed. */
  private final PrecedenceGraph graph;

  private SerializabilityChecker(List<TransactionCall> calls) {
    all = List.copyOf(calls);
    graph = new PrecedenceGraph(2 * all.size());
    for (int i = 0; i < all.size(); i++) {
      for (Map.Entry<String, String> write : all.get(i).written().entrySet()) {
        if (writers.put(valueOf(write), i) != null) {
          throw new IllegalArgumentException(write + " is written twice");
        }
      }
    }
  }

  /**
   * Empty if some order of the transactions explains all that they have read.
   *
   * @throws IllegalArgumentException if a value is written twice to a key
   */
  public static Optional<Violation> check(List<TransactionCall> calls) {
    return new SerializabilityChecker(calls).check();
  }

  private Optional<Violation> check() {
    List<Integer> committed =
        IntStream.range(0, all.size())
            .filter(i -> all.get(i).end() == End.COMMITTED)
            .boxed()
            .toList();
    Set<Integer> counted = new LinkedHashSet<>(committed);
    return addWritersOfReads(counted)
        .or(() -> linkByValues(counted))
        .or(
            () -> {
              linkByTime(committed, counted);
              return graph
                  .cycle(this::isMoment)
                  .map(
                      cycle ->
                          violation(
                              "each of these has to come before the next, and the last before the first",
                              cycle));
            });
  }

  private Optional<Violation> addWritersOfReads(Set<Integer> counted) {
    Deque<Integer> open = new ArrayDeque<>(counted);
    for (Integer reader = open.poll(); reader != null; reader = open.poll()) {
      for (Map.Entry<String, String> read : all.get(reader).read().entrySet()) {
        Integer writer = writers.get(valueOf(read));
        if (writer == null) {
          if (!read.getValue().equals(TransactionCall.MISSING)) {
            return Optional.of(violation(read + " was read and never written", List.of(reader)));
          }
        } else if (all.get(writer).end() == End.NOT_DONE) {
          return Optional.of(
              violation(read + " was read, and its write was not done", List.of(writer, reader)));
        } else {
          graph.link(writer, reader);
          if (counted.add(writer)) {
            open.add(writer);
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Violation> linkByValues(Set<Integer> counted) {
    Map<Value, Integer> replacers = new HashMap<>();
    for (int call : counted) {
      for (Map.Entry<String, String> read : all.get(call).read().entrySet()) {
        Integer other =
            all.get(call).written().containsKey(read.getKey())
                ? replacers.put(valueOf(read), call)
                : null;
        if (other != null) {
          return Optional.of(violation(read + " was replaced twice", List.of(other, call)));
        }
      }
    }
    for (int call : counted) {
      for (Map.Entry<String, String> read : all.get(call).read().entrySet()) {
        Integer replacer = replacers.get(valueOf(read));
        if (replacer != null && replacer != call) {
          graph.link(call, replacer);
        }
      }
    }
    return Optional.empty();
  }

  /** By a chain of the moments at which transactions have ended: pairs would be too many. */
  private void linkByTime(List<Integer> committed, Set<Integer> counted) {
    NavigableMap<Long, Integer> moments = new TreeMap<>();
    for (int call : committed) {
      graph.link(call, moments.computeIfAbsent(all.get(call).endedAt(), _ -> all.size() + call));
    }
    moments.forEach((time, moment) -> linkLastBefore(time, moment, moments));
    counted.forEach(call -> linkLastBefore(all.get(call).beganAt(), call, moments));
  }

  private void linkLastBefore(long time, int later, NavigableMap<Long, Integer> moments) {
    Map.Entry<Long, Integer> before = moments.lowerEntry(time);
    if (before != null) {
      graph.link(before.getValue(), later);
    }
  }

  private boolean isMoment(int node) {
    return node >= all.size();
  }

  private Violation violation(String why, List<Integer> nodes) {
    return new Violation(
        why, nodes.stream().filter(node -> !isMoment(node)).map(all::get).toList());
  }

  private static Value valueOf(Map.Entry<String, String> entry) {
    return new Value(entry.getKey(), entry.getValue());
  }
}
