package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.engine.StepSize;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The {@link StepSize}s of one seed. Each has a random stream of its own. It is the usual size in a
 * third of the seeds, and otherwise at most eight times the smallest one.
 */
public final class DrawnStepSizes {

  /** Several seeds run at a time, each on a thread that starts the threads of its nodes. */
  private static final ThreadLocal<DrawnStepSizes> OF_THIS_RUN = new InheritableThreadLocal<>();

  static {
    StepSize.chooseWith(
        size -> {
          DrawnStepSizes drawn = OF_THIS_RUN.get();
          return drawn == null ? size.usual() : drawn.of(size);
        });
  }

  private final ToIntFunction<StepSize> choice;
  private final Map<StepSize, Integer> sizes = new ConcurrentHashMap<>();

  private DrawnStepSizes(ToIntFunction<StepSize> choice) {
    this.choice = choice;
  }

  /** Gives the production code the sizes of a seed for as long as it runs. */
  static <T> T during(RandomStreams streams, Supplier<T> run) {
    return with(size -> draw(size, streams.of(size.name())), run);
  }

  /** Gives the production code the chosen sizes for as long as it runs. */
  public static <T> T with(ToIntFunction<StepSize> choice, Supplier<T> run) {
    OF_THIS_RUN.set(new DrawnStepSizes(choice));
    try {
      return run.get();
    } finally {
      OF_THIS_RUN.remove();
    }
  }

  private int of(StepSize size) {
    return sizes.computeIfAbsent(size, choice::applyAsInt);
  }

  private static int draw(StepSize size, SplittableRandom random) {
    int highest = size.smallest() << random.nextInt(4);
    return random.nextInt(3) == 0 ? size.usual() : random.nextInt(size.smallest(), highest + 1);
  }
}
