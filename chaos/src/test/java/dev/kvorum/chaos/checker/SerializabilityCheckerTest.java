package dev.kvorum.chaos.checker;

import static dev.kvorum.chaos.history.TransactionCall.End.COMMITTED;
import static dev.kvorum.chaos.history.TransactionCall.End.NOT_DONE;
import static dev.kvorum.chaos.history.TransactionCall.End.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.checker.SerializabilityChecker.Violation;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SerializabilityCheckerTest {

  @Test
  void agreesWithTryingAllOrdersAndOutcomes() {
    int histories = 30_000;
    int violated = 0;
    for (int seed = 0; seed < histories; seed++) {
      var random = new Random(seed);
      List<TransactionCall> calls = RandomTransactions.sound(random, 1 + seed % 7, 1 + seed % 3);
      assertEquals(Optional.empty(), SerializabilityChecker.check(calls), calls::toString);
      for (int damages = random.nextInt(4); damages > 0; damages--) {
        RandomTransactions.damage(random, calls);
      }
      Collections.shuffle(calls, random);
      Optional<Violation> violation = SerializabilityChecker.check(calls);
      assertEquals(hasOrder(calls, Map.of()), violation.isEmpty(), calls::toString);
      violated += violation.isPresent() ? 1 : 0;
    }
    assertTrue(violated > histories / 5 && violated < histories * 4 / 5, "violated: " + violated);
  }

  /** Tries each call as the next. Unknown calls may be left over. */
  private static boolean hasOrder(List<TransactionCall> left, Map<String, String> store) {
    if (left.stream().noneMatch(call -> call.end() == COMMITTED)) {
      return true;
    }
    for (TransactionCall next : left) {
      if (next.end() != NOT_DONE
          && left.stream()
              .noneMatch(call -> call.end() == COMMITTED && call.endedAt() < next.beganAt())
          && next.read().entrySet().stream()
              .allMatch(read -> read.getValue().equals(store.getOrDefault(read.getKey(), "")))) {
        var after = new HashMap<>(store);
        after.putAll(next.written());
        if (hasOrder(left.stream().filter(call -> call != next).toList(), after)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void findsWriteSkew() {
    assertEquals(
        Set.of("a", "b"),
        blamed(
            call("a", 0, 9, COMMITTED, "x= y=", "x=1"),
            call("b", 0, 9, COMMITTED, "x= y=", "y=1")));
  }

  @Test
  void findsAStaleReadUnlessItTouchesTheWrite() {
    TransactionCall write = call("write", 0, 5, COMMITTED, "x=", "x=1");
    assertEquals(Set.of("write", "read"), blamed(write, call("read", 6, 9, COMMITTED, "x=", "")));
    assertEquals(Set.of(), blamed(write, call("read", 5, 9, COMMITTED, "x=", "")));
  }

  @Test
  void findsALostUpdate() {
    assertEquals(
        Set.of("a", "b"),
        blamed(call("a", 0, 9, COMMITTED, "x=", "x=1"), call("b", 0, 9, COMMITTED, "x=", "x=2")));
  }

  @Test
  void findsHalfATransactionAlsoIfItsOutcomeIsUnknown() {
    for (End end : List.of(COMMITTED, UNKNOWN)) {
      assertEquals(
          Set.of("both", "read"),
          blamed(
              call("both", 0, 9, end, "x= y=", "x=1 y=1"),
              call("read", 0, 9, COMMITTED, "x=1 y=", "")));
    }
  }

  @Test
  void findsAValueOfACallThatWasNotDoneOrOfNone() {
    TransactionCall read = call("read", 6, 9, COMMITTED, "x=1", "");
    assertEquals(
        Set.of("refused", "read"), blamed(call("refused", 0, 5, NOT_DONE, "x=", "x=1"), read));
    assertEquals(Set.of("read"), blamed(read));
  }

  @Test
  void anUnknownCallMayTakeEffectLateOrNever() {
    TransactionCall unknown = call("unknown", 0, 1, UNKNOWN, "x=", "x=1");
    TransactionCall before = call("before", 2, 3, COMMITTED, "x=", "");
    assertEquals(Set.of(), blamed(unknown, before, call("after", 4, 5, COMMITTED, "x=1", "")));
    assertEquals(Set.of(), blamed(unknown, before, call("other", 4, 5, COMMITTED, "x=", "x=2")));
  }

  @Test
  void refusesValuesThatDoNotNameTheirWrite() {
    TransactionCall write = call("a", 0, 1, COMMITTED, "x=", "x=1");
    assertThrows(IllegalArgumentException.class, () -> blamed(write, write));
    assertThrows(IllegalArgumentException.class, () -> call("a", 0, 1, COMMITTED, "x=1", "x="));
    assertThrows(IllegalArgumentException.class, () -> call("a", 0, 1, COMMITTED, "", "x=1"));
  }

  @Test
  @Timeout(30)
  @Tag("slow")
  void judgesAHundredThousandCallsAndBlamesFew() {
    List<TransactionCall> calls = RandomTransactions.sound(new Random(1), 100_000, 48);
    assertEquals(Optional.empty(), SerializabilityChecker.check(calls));
    calls.add(call("stale", 300_000, 300_001, COMMITTED, "k7=", ""));
    Set<String> blamed = blamed(calls.toArray(TransactionCall[]::new));
    assertTrue(blamed.contains("stale") && blamed.size() <= 4, () -> blamed.size() + " calls");
  }

  private static Set<String> blamed(TransactionCall... calls) {
    return SerializabilityChecker.check(List.of(calls)).stream()
        .flatMap(violation -> violation.calls().stream())
        .map(TransactionCall::name)
        .collect(Collectors.toSet());
  }

  private static TransactionCall call(
      String name, long began, long ended, End end, String read, String written) {
    return new TransactionCall(name, began, ended, end, values(read), values(written));
  }

  private static Map<String, String> values(String text) {
    return Stream.of(text.split(" "))
        .filter(pair -> !pair.isEmpty())
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }
}
