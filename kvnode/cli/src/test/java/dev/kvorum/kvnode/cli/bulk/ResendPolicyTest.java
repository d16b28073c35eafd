package dev.kvorum.kvnode.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Sends random batches to a simulated store that refuses lines, loses answers and applies unknown
 * writes late, and compares what it has in the end with a map that is written line by line.
 */
class ResendPolicyTest {

  private static final Duration REQUEST_TIME = Duration.ofSeconds(10);
  private static final int SEEDS = 2000;
  private static final int KEYS = 4;

  /** The next lines to send, of those that were sent. */
  @FunctionalInterface
  private interface Resending {
    List<Integer> next(List<Integer> sent, List<WriteOutcome> outcomes, SimulatedStore store);
  }

  /** Each line writes its own number to a key. */
  private static final class SimulatedStore {

    private final RandomGenerator random;
    private final int[] keys;

    /** Lines that are rejected however often they are sent. */
    private final List<Integer> bad;

    final OpenLines open;
    final Map<Integer, Integer> values = new HashMap<>();

    /** Unknown writes that still come into effect, by the end of their request's time. */
    private final Deque<Integer> late = new ArrayDeque<>();

    private SimulatedStore(RandomGenerator random, int[] keys, List<Integer> bad) {
      this.random = random;
      this.keys = keys;
      this.bad = bad;
      open = new OpenLines(keys);
    }

    /** As a node answers: after an unknown line the later ones of its key are refused. */
    List<WriteOutcome> carryOut(List<Integer> lines) {
      List<Integer> unknownKeys = new ArrayList<>();
      List<WriteOutcome> outcomes = new ArrayList<>();
      for (int line : lines) {
        WriteOutcome outcome = unknownKeys.contains(keys[line]) ? WriteOutcome.REFUSED : draw(line);
        switch (outcome) {
          case WRITTEN -> apply(line);
          case UNKNOWN -> {
            unknownKeys.add(keys[line]);
            late.add(line);
          }
          case REFUSED, REJECTED -> {}
        }
        outcomes.add(outcome);
      }
      return outcomes;
    }

    private WriteOutcome draw(int line) {
      return switch (random.nextInt(8)) {
        case 0 -> WriteOutcome.REFUSED;
        case 1 -> WriteOutcome.UNKNOWN;
        default -> bad.contains(line) ? WriteOutcome.REJECTED : WriteOutcome.WRITTEN;
      };
    }

    void pass(Duration time) {
      while (!late.isEmpty() && (time.compareTo(REQUEST_TIME) >= 0 || random.nextBoolean())) {
        int line = late.remove();
        if (random.nextBoolean() && !bad.contains(line)) {
          apply(line);
        }
      }
    }

    private void apply(int line) {
      values.put(keys[line], line);
    }
  }

  /** Whether the store ends with what the good lines write one after the other. */
  private static boolean isRight(long seed, Resending resending) {
    RandomGenerator random = new SplittableRandom(seed);
    int[] keys = random.ints(1 + random.nextInt(12), 0, KEYS).toArray();
    List<Integer> bad = random.ints(2, 0, 30).boxed().toList();
    SimulatedStore store = new SimulatedStore(random, keys, bad);
    List<Integer> lines = IntStream.range(0, keys.length).boxed().toList();
    while (!lines.isEmpty()) {
      lines = resending.next(lines, store.carryOut(lines), store);
    }
    store.pass(REQUEST_TIME);
    Map<Integer, Integer> expected = new HashMap<>();
    IntStream.range(0, keys.length)
        .filter(line -> !bad.contains(line))
        .forEach(line -> expected.put(keys[line], line));
    return expected.equals(store.values);
  }

  /** Without a writer. */
  private static Resending production(Duration requestTime) {
    ResendPolicy policy = new ResendPolicy(requestTime);
    return (sent, outcomes, store) -> {
      store.open.answer(sent, outcomes.stream().map(each -> new LineAnswer(each, "")).toList());
      store.open.takeEnded();
      store.pass(policy.pauseAfter(outcomes).orElseThrow());
      return store.open.fromFirst();
    };
  }

  @Test
  void lastLineOfEachKeyWins() {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertTrue(isRight(seed, production(REQUEST_TIME)), "seed " + seed);
    }
  }

  /** The mutant REPEATS_ONE_LINE. */
  @Test
  void sendingOnlyFailedLinesAgainIsCaught() {
    Resending repeatsOneLine =
        (sent, outcomes, store) -> {
          store.pass(REQUEST_TIME);
          return IntStream.range(0, sent.size())
              .filter(i -> !outcomes.get(i).isFinal())
              .mapToObj(sent::get)
              .toList();
        };
    assertTrue(IntStream.range(0, SEEDS).anyMatch(seed -> !isRight(seed, repeatsOneLine)));
  }

  @Test
  void notWaitingForUnknownLinesIsCaught() {
    assertTrue(
        IntStream.range(0, SEEDS).anyMatch(seed -> !isRight(seed, production(Duration.ZERO))));
  }

  @Test
  void triesWithoutProgressAreBoundedAndTheirPausesRise() {
    ResendPolicy policy = new ResendPolicy(REQUEST_TIME);
    List<WriteOutcome> refused = List.of(WriteOutcome.REFUSED);
    List<Duration> pauses = new ArrayList<>();
    Optional<Duration> pause = policy.pauseAfter(refused);
    while (pause.isPresent()) {
      pauses.add(pause.get());
      pause = policy.pauseAfter(refused);
    }
    assertEquals(ResendPolicy.FRUITLESS_TRIES_MAX - 1, pauses.size());
    assertEquals(pauses.stream().sorted().toList(), pauses);
    Duration all = pauses.stream().reduce(Duration.ZERO, Duration::plus);
    assertTrue(all.compareTo(Duration.ofSeconds(30)) > 0, "an election and a start: " + all);
  }

  @Test
  void progressGivesNewTries() {
    ResendPolicy policy = new ResendPolicy(REQUEST_TIME);
    List<WriteOutcome> one = List.of(WriteOutcome.WRITTEN, WriteOutcome.REFUSED);
    for (int i = 0; i < 3 * ResendPolicy.FRUITLESS_TRIES_MAX; i++) {
      assertTrue(policy.pauseAfter(one).isPresent());
    }
  }
}
