package dev.kvorum.kvnode.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.StepSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DrawnStepSizesTest {

  private static final StepSize ROWS = new StepSize("rows of a test", 1000, 2);

  @Test
  void mostSeedsGetASmallSizeAndSomeTheUsualOne() {
    List<Integer> sizes = bySeed(ROWS::get);
    List<Integer> small = sizes.stream().filter(size -> size != ROWS.usual()).toList();
    assertTrue(small.size() > sizes.size() / 2 && small.size() < sizes.size(), sizes::toString);
    assertTrue(small.stream().allMatch(size -> size >= 2 && size <= 16), small::toString);
    assertTrue(small.contains(ROWS.smallest()));
  }

  @Test
  void theThreadsOfARunGetItsSize() {
    assertEquals(
        bySeed(ROWS::get),
        bySeed(() -> CompletableFuture.supplyAsync(ROWS::get, Thread::startVirtualThread).join()));
  }

  @Test
  void outsideARunTheSizeIsTheUsualOne() {
    bySeed(ROWS::get);
    assertEquals(ROWS.usual(), ROWS.get());
  }

  private static List<Integer> bySeed(Supplier<Integer> size) {
    return LongStream.rangeClosed(1, 100)
        .mapToObj(
            seed -> DrawnStepSizes.during(new RandomStreams(Scenario.Kind.STEADY, seed), size))
        .toList();
  }
}
