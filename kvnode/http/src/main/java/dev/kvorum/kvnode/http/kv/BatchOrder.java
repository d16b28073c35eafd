package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.HashedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Decides which line of a batch may be carried out next (safety rule A12). A line waits for the
 * earlier lines of its key. If one of them ended and it is unknown whether it was applied, the
 * later ones are never carried out. Otherwise:
 *
 * <ol>
 *   <li>line 10 puts a key, and its answer is lost;
 *   <li>line 5000 puts the same key, and is acknowledged;
 *   <li>line 10 is applied, and the old value stays.
 * </ol>
 *
 * <p>It has no thread or clock; lines are numbered from 0.
 */
final class BatchOrder {

  private static final int NONE = -1;

  /** For each line the next one of the same key. */
  private final int[] successors;

  /** Lines whose key has no earlier one that is yet to end. */
  private final BitSet unblocked = new BitSet();

  private final BitSet begun = new BitSet();

  /** Invariant: those that are unblocked and have not begun. */
  private final BitSet ready = new BitSet();

  /** Invariant: no ready line is below it. */
  private int lowest;

  /**
   * @param keys of the lines
   */
  BatchOrder(List<byte[]> keys) {
    successors = new int[keys.size()];
    Arrays.fill(successors, NONE);
    Map<HashedKey, Integer> last = HashMap.newHashMap(keys.size());
    for (int line = 0; line < successors.length; line++) {
      Integer earlier = last.put(new HashedKey(keys.get(line)), line);
      if (earlier == null) {
        unblock(line);
      } else {
        successors[earlier] = line;
      }
    }
  }

  /** The first line that may be carried out now; it stays so until {@link #begin}. */
  OptionalInt next() {
    int line = ready.nextSetBit(lowest);
    lowest = line < 0 ? successors.length : line;
    return line < 0 ? OptionalInt.empty() : OptionalInt.of(line);
  }

  /**
   * The next line of the same key. It may begin early if it is carried out right after this one.
   */
  OptionalInt successor(int line) {
    return successors[line] == NONE ? OptionalInt.empty() : OptionalInt.of(successors[line]);
  }

  /** How many lines may be carried out now. */
  int readyLines() {
    return ready.cardinality();
  }

  void begin(int line) {
    begun.set(line);
    ready.clear(line);
  }

  /** Whether all earlier lines of its key have ended. */
  boolean isUnblocked(int line) {
    return unblocked.get(line);
  }

  boolean hasBegun(int line) {
    return begun.get(line);
  }

  /** The line has had no effect, and is to begin again. */
  void postpone(int line) {
    begun.clear(line);
    if (unblocked.get(line)) {
      unblock(line);
    }
  }

  /** The line has ended, and it is known whether it was applied. */
  void endCertain(int line) {
    successor(line).ifPresent(this::unblock);
  }

  private void unblock(int line) {
    unblocked.set(line);
    if (!begun.get(line)) {
      ready.set(line);
      lowest = Math.min(lowest, line);
    }
  }

  /**
   * The line may still be applied later. Returns the later lines of its key, which must not be
   * carried out.
   */
  List<Integer> endUnknown(int line) {
    List<Integer> withheld = new ArrayList<>();
    for (int later = successors[line]; later != NONE; later = successors[later]) {
      withheld.add(later);
    }
    return withheld;
  }
}
