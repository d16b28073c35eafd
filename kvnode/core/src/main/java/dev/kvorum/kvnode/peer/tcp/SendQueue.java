package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.heap.HeapAccount;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A queue with many producers and one writer, bounded in bytes. A producer needs one
 * compare-and-set, and wakes the writer only if it sleeps; the writer takes all messages at once.
 *
 * <p>The messages form a linked stack, newest first (Treiber 1986), which the writer takes whole
 * and reverses.
 */
final class SendQueue {

  enum Offered {
    TAKEN,
    FULL,
    CLOSED
  }

  private static final class Node {
    private final OutgoingMessage item;
    private Node older;

    private Node(OutgoingMessage item) {
      this.item = item;
      this.older = this;
    }
  }

  /** The queue is empty and the writer is awake. */
  private static final Node EMPTY = new Node(OutgoingMessage.Signal.FINISH);

  /** The queue is empty and the writer sleeps: the producer that replaces this node wakes it. */
  private static final Node ASLEEP = new Node(OutgoingMessage.Signal.FINISH);

  private static final Node CLOSED = new Node(OutgoingMessage.Signal.FINISH);

  /** Each queue may hold this much beside the heap's budget. */
  private static final long UNCOUNTED_BYTES = 128 << 10;

  /** Urgent messages up to this size, as heartbeats, don't wait for the heap's budget. */
  private static final int SMALL_BYTES = 512;

  /** So far below zero that later offers and releases count nothing. */
  private static final long CLOSED_BYTES = Long.MIN_VALUE / 2;

  private final long bytesMax;
  private final HeapAccount heap;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicReference<Node> newest = new AtomicReference<>(EMPTY);
  private volatile Thread writer = Thread.currentThread();

  /**
   * @param bytesMax limit for queued messages. Beyond it the queue takes one message of any size if
   *     it is empty, another tenth of urgent messages, and those that are always accepted
   * @param heap of all queues. Messages with values leave as much of it free as this queue holds,
   *     so a slow node leaves room for the others
   */
  SendQueue(long bytesMax, HeapAccount heap) {
    this.heap = heap;
    this.bytesMax = bytesMax;
  }

  Offered offer(OutgoingMessage item) {
    int size = item.bytes();
    long before = add(size);
    long limit = item.isLowPriority() ? bytesMax : bytesMax + bytesMax / 10;
    if (item.isLowPriority() || size > SMALL_BYTES) {
      limit = Math.min(limit, size + UNCOUNTED_BYTES + heap.freeBytes());
    }
    if (before > 0 && before + size > limit && !item.isAlwaysTaken()) {
      add(-size);
      return Offered.FULL;
    }
    return push(new Node(item));
  }

  private Offered push(Node node) {
    Node head;
    do {
      head = newest.get();
      if (head == CLOSED) {
        return Offered.CLOSED;
      }
      node.older = head == ASLEEP ? EMPTY : head;
    } while (!newest.compareAndSet(head, node));
    if (head == ASLEEP) {
      LockSupport.unpark(writer);
    }
    return Offered.TAKEN;
  }

  /** Sleeps until there is something to write; for the writer only. */
  void await() throws ClosedChannelException {
    writer = Thread.currentThread();
    while (isIdle()) {
      LockSupport.park(this);
    }
  }

  private boolean isIdle() throws ClosedChannelException {
    Node head = newest.get();
    if (head == CLOSED) {
      throw new ClosedChannelException();
    }
    return head == ASLEEP || (head == EMPTY && newest.compareAndSet(EMPTY, ASLEEP));
  }

  /** Takes all queued messages, oldest first; their bytes count until {@link #release}. */
  void drain(Consumer<OutgoingMessage> taker) {
    Node head = newest.get();
    while (head != CLOSED && head != EMPTY && !newest.compareAndSet(head, EMPTY)) {
      head = newest.get();
    }
    forEachOldestFirst(head, taker);
  }

  /** Rejects further messages, passes on the queued ones and wakes the writer. */
  void close(Consumer<OutgoingMessage> taker) {
    Node head = newest.getAndSet(CLOSED);
    heap.release(counted(bytes.getAndSet(CLOSED_BYTES)));
    LockSupport.unpark(writer);
    forEachOldestFirst(head, taker);
  }

  void release(long written) {
    add(-written);
  }

  /** Returns the queued bytes before. */
  private long add(long size) {
    long before = bytes.getAndAdd(size);
    heap.add(counted(before + size) - counted(before));
    return before;
  }

  private static long counted(long queuedBytes) {
    return Math.max(0, queuedBytes - UNCOUNTED_BYTES);
  }

  long queuedBytes() {
    return Math.max(0, bytes.get());
  }

  private static void forEachOldestFirst(Node newestFirst, Consumer<OutgoingMessage> taker) {
    Node oldest = EMPTY;
    for (Node node = newestFirst; node != EMPTY && node != CLOSED && node != ASLEEP; ) {
      Node next = node.older;
      node.older = oldest;
      oldest = node;
      node = next;
    }
    for (Node node = oldest; node != EMPTY; node = node.older) {
      taker.accept(node.item);
    }
  }
}
