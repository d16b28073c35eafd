package dev.kvorum.kvnode.http.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchOrderTest {

  private static final int BATCHES = 3000;

  private enum State {
    WAITING,
    UNDER_WAY,
    CERTAIN,
    UNKNOWN,
    WITHHELD
  }

  /** The rule as it is written, by looking at all earlier lines each time. */
  private record Rule(List<String> keys, State[] states) {

    OptionalInt next() {
      return IntStream.range(0, states.length)
          .filter(line -> states[line] == State.WAITING)
          .filter(line -> earlier(line).allMatch(each -> states[each] == State.CERTAIN))
          .findFirst();
    }

    List<Integer> withheldAfter(int unknown) {
      return IntStream.range(unknown + 1, states.length)
          .filter(line -> keys.get(line).equals(keys.get(unknown)))
          .boxed()
          .toList();
    }

    private IntStream earlier(int line) {
      return IntStream.range(0, line).filter(each -> keys.get(each).equals(keys.get(line)));
    }
  }

  @Test
  void itKeepsTheRuleWithRandomKeysAndOutcomes() {
    for (int seed = 0; seed < BATCHES; seed++) {
      runBatch(new Random(seed), "seed " + seed);
    }
  }

  private static void runBatch(Random random, String seed) {
    int distinct = 1 + random.nextInt(8);
    List<String> keys =
        random.ints(random.nextInt(30), 0, distinct).mapToObj(key -> "k" + key).toList();
    var rule = new Rule(keys, new State[keys.size()]);
    Arrays.fill(rule.states(), State.WAITING);
    var order = new BatchOrder(bytes(keys));
    List<Integer> underWay = new ArrayList<>();
    while (true) {
      OptionalInt next = order.next();
      assertEquals(rule.next(), next, seed);
      if (next.isPresent() && (underWay.isEmpty() || random.nextBoolean())) {
        order.begin(next.getAsInt());
        rule.states()[next.getAsInt()] = State.UNDER_WAY;
        underWay.add(next.getAsInt());
      } else if (underWay.isEmpty()) {
        break;
      } else {
        Collections.swap(underWay, random.nextInt(underWay.size()), underWay.size() - 1);
        end(underWay.removeLast(), random, order, rule, seed);
      }
    }
    assertTrue(
        Arrays.stream(rule.states()).noneMatch(state -> state == State.WAITING),
        () -> seed + " never ends: " + Arrays.toString(rule.states()));
  }

  private static void end(int line, Random random, BatchOrder order, Rule rule, String seed) {
    if (random.nextInt(6) == 0) {
      order.postpone(line);
      rule.states()[line] = State.WAITING;
      return;
    }
    if (random.nextInt(6) > 0) {
      order.endCertain(line);
      rule.states()[line] = State.CERTAIN;
      return;
    }
    rule.states()[line] = State.UNKNOWN;
    List<Integer> withheld = order.endUnknown(line);
    assertEquals(rule.withheldAfter(line), withheld, seed);
    withheld.forEach(later -> rule.states()[later] = State.WITHHELD);
  }

  private static List<byte[]> bytes(List<String> keys) {
    return keys.stream().map(key -> key.getBytes(StandardCharsets.UTF_8)).toList();
  }
}
