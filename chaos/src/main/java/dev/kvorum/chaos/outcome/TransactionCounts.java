package dev.kvorum.chaos.outcome;

import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import java.util.List;

/** How the transactions ended that write and have several keys: the others prove little. */
public record TransactionCounts(long committed, long notDone, long unknown) {

  public static TransactionCounts of(List<TransactionCall> calls) {
    return new TransactionCounts(
        count(calls, End.COMMITTED), count(calls, End.NOT_DONE), count(calls, End.UNKNOWN));
  }

  private static long count(List<TransactionCall> calls, End end) {
    return calls.stream()
        .filter(call -> call.end() == end && call.read().size() > 1 && !call.written().isEmpty())
        .count();
  }
}
