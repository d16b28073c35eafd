package dev.kvorum.kvnode.engine;

import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Merges layers of pairs; where several layers have a key, the uppermost one wins. */
public final class MergingCursor implements Cursor {

  /**
   * The value that hides a key of the layers below: a tombstone. Compared by identity, because a
   * real value may be empty too. A merging cursor never returns it.
   */
  public static final byte[] DELETED = {};

  /** A layer and its next pair, which is read only when it is needed: it may be large. */
  private static final class Head {
    private final Cursor layer;
    private Optional<KeyValue> pair = Optional.empty();
    private boolean isStepDue = true;

    Head(Cursor layer) {
      this.layer = layer;
    }

    Optional<KeyValue> pair() {
      if (isStepDue) {
        pair = layer.hasNext() ? Optional.of(layer.next()) : Optional.empty();
        isStepDue = false;
      }
      return pair;
    }

    void pass(byte[] key) {
      if (pair.isPresent() && Arrays.equals(pair.get().key(), key)) {
        pair = Optional.empty();
        isStepDue = true;
      }
    }
  }

  private final List<Head> heads;
  private final Direction direction;
  private Optional<KeyValue> next = Optional.empty();
  private long skippedDeletions;

  /**
   * @param layers the uppermost first; closed with this cursor
   */
  public MergingCursor(List<Cursor> layers, Direction direction) {
    this.direction = direction;
    heads = layers.stream().map(Head::new).toList();
  }

  @SuppressWarnings("ReferenceEquality")
  public static boolean isDeleted(byte[] value) {
    return value == DELETED;
  }

  /** The put that stands for a change in a layer. */
  public static Batch.Put marked(Batch.Change change) {
    return change instanceof Batch.Put put ? put : new Batch.Put(change.key(), DELETED);
  }

  /** The change that a pair of a layer stands for. */
  public static Batch.Change changeOf(KeyValue pair) {
    return isDeleted(pair.value())
        ? new Batch.Delete(pair.key())
        : new Batch.Put(pair.key(), pair.value());
  }

  @Override
  public boolean hasNext() {
    var _ = heads.getLast().layer.hasNext(); // throws if the scan is closed
    if (next.isEmpty()) {
      next = findNext();
    }
    return next.isPresent();
  }

  @Override
  public KeyValue next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    KeyValue found = next.orElseThrow();
    next = Optional.empty();
    return found;
  }

  @Override
  public long skippedDeletions() {
    return skippedDeletions;
  }

  @Override
  public void close() {
    heads.forEach(head -> head.layer.close());
  }

  /** The next pair that is not deleted. */
  private Optional<KeyValue> findNext() {
    while (true) {
      Optional<KeyValue> first = first();
      if (first.isEmpty()) {
        return first;
      }
      for (Head head : heads) {
        head.pass(first.get().key());
      }
      if (!isDeleted(first.get().value())) {
        return first;
      }
      skippedDeletions++;
    }
  }

  /** The pair with the first key; for equal keys the one of the uppermost layer. */
  private Optional<KeyValue> first() {
    Optional<KeyValue> first = Optional.empty();
    for (Head head : heads) {
      Optional<KeyValue> pair = head.pair();
      if (pair.isPresent() && (first.isEmpty() || comesBefore(pair.get(), first.get()))) {
        first = pair;
      }
    }
    return first;
  }

  private boolean comesBefore(KeyValue one, KeyValue other) {
    int order = Arrays.compareUnsigned(one.key(), other.key());
    return switch (direction) {
      case FORWARD -> order < 0;
      case REVERSE -> order > 0;
    };
  }
}
