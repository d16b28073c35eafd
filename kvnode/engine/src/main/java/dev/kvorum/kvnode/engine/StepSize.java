package dev.kvorum.kvnode.engine;

import java.util.function.ToIntFunction;

/**
 * How much a long job does in one step, for example the rows of a page or the bytes of a block. A
 * node always takes the usual size. The simulation draws smaller ones for each seed, so that its
 * few kilobytes of data make a job take many steps too.
 *
 * @param name says what is counted
 * @param smallest the lowest size with which the job still works
 */
public record StepSize(String name, int usual, int smallest) {

  private static volatile ToIntFunction<StepSize> choice = StepSize::usual;

  /** Only the simulation calls this. A size must not change while a node runs. */
  public static void chooseWith(ToIntFunction<StepSize> other) {
    choice = other;
  }

  /** The size to use. */
  public int get() {
    return choice.applyAsInt(this);
  }
}
