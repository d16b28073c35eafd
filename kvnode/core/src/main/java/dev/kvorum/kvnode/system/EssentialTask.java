package dev.kvorum.kvnode.system;

/**
 * Work without which the node can't serve. Each exception leaves it as an {@link Error}, for which
 * the default handler of a node's process ends that process.
 */
public record EssentialTask(Runnable work) implements Runnable {

  @Override
  public void run() {
    try {
      work.run();
    } catch (RuntimeException e) {
      throw new Error("the node can't serve without this thread: " + e, e);
    }
  }
}
