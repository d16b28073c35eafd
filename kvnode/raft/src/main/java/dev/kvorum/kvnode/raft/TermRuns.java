package dev.kvorum.kvnode.raft;

import java.util.Arrays;
import java.util.List;

/**
 * The term of every index of a log, stored as the first index of each term: terms never fall along
 * a log.
 */
final class TermRuns {

  private long[] firstIndexes = new long[8];
  private long[] terms = new long[8];
  private int size;

  /** Clears all terms except that of the base, after which the log starts. */
  void reset(LogPosition base) {
    size = 0;
    add(base);
  }

  /** Records the term of the next index. */
  void append(LogPosition next) {
    Invariant.check(
        next.term() >= terms[size - 1],
        "terms never fall along a log",
        next.term(),
        terms[size - 1]);
    if (next.term() != terms[size - 1]) {
      add(next);
    }
  }

  void appendAll(List<LogPosition> firstOfTerms) {
    firstOfTerms.forEach(this::append);
  }

  long termAt(long index) {
    return terms[runAt(index)];
  }

  /**
   * The last index at or below the limit whose term is at or below {@code term}, or -1 if there is
   * none.
   */
  long lastIndexOfTermUpTo(long term, long limit) {
    int run = runAt(limit);
    long last = limit;
    while (run >= 0 && terms[run] > term) {
      last = firstIndexes[run] - 1;
      run--;
    }
    return run < 0 ? -1 : last;
  }

  /** Removes the terms from an index on. */
  void truncateFrom(long index) {
    while (size > 1 && firstIndexes[size - 1] >= index) {
      size--;
    }
  }

  /** Removes the terms before a position, which becomes the base. */
  void compactTo(LogPosition base) {
    int run = runAt(base.index());
    System.arraycopy(firstIndexes, run, firstIndexes, 0, size - run);
    System.arraycopy(terms, run, terms, 0, size - run);
    size -= run;
    firstIndexes[0] = base.index();
  }

  private int runAt(long index) {
    int found = Arrays.binarySearch(firstIndexes, 0, size, index);
    int run = found >= 0 ? found : -found - 2;
    Invariant.check(
        run >= 0, "the term of an index before the log is asked for", index, firstIndexes[0]);
    return run;
  }

  private void add(LogPosition first) {
    if (size == terms.length) {
      firstIndexes = Arrays.copyOf(firstIndexes, size * 2);
      terms = Arrays.copyOf(terms, size * 2);
    }
    firstIndexes[size] = first.index();
    terms[size++] = first.term();
  }
}
