package dev.kvorum.kvnode.log;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The queue of the writer. Any thread adds items without locks; the writer takes all at once,
 * wait-free, and in the order in which each producer has added them.
 */
final class WalQueue<T> {

  private record Node<T>(T item, @Nullable Node<T> below) {}

  /** The newest item. */
  private final AtomicReference<Node<T>> top = new AtomicReference<>();

  void put(T item) {
    Node<T> below = top.get();
    while (!top.compareAndSet(below, new Node<>(item, below))) {
      below = top.get();
    }
  }

  boolean isEmpty() {
    return top.get() == null;
  }

  /** Moves all items to the end of another queue. */
  void drainTo(Deque<T> queue) {
    Node<T> node = top.getAndSet(null);
    // The nodes are linked from the newest to the oldest, so each item is added at the front.
    var taken = new ArrayDeque<T>();
    for (; node != null; node = node.below()) {
      taken.addFirst(node.item());
    }
    queue.addAll(taken);
  }
}
