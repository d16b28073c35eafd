package dev.kvorum.kvnode.engine.gaps;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.LibraryCursor;
import java.util.Optional;

/** Scans the sections of a range that lie between its gaps, and reports new gaps. */
final class GapSkippingCursor extends LibraryCursor {

  /** Walking over fewer deletions costs less than the seek behind a gap. */
  private static final int DELETIONS_MIN = 16;

  /** A long scan must not displace the gaps of all others. */
  private static final int REPORTS_MAX = 8;

  private final View view;
  private final Gaps gaps;
  private final GapIndex.Reader reader;
  private final KeyRange range;
  private final Direction direction;

  /** No section has covered {@code from <= key < to} yet. */
  private byte[] from;

  private byte[] to;
  private Optional<Cursor> section = Optional.empty();
  private Optional<byte[]> previousKey = Optional.empty();
  private Optional<KeyValue> next = Optional.empty();
  private long skippedDeletions;
  private int skippedGaps;
  private int reports;

  /**
   * @param range has an end
   */
  GapSkippingCursor(
      View view, Gaps gaps, GapIndex.Reader reader, KeyRange range, Direction direction) {
    super("an engine");
    this.view = view;
    this.gaps = gaps;
    this.reader = reader;
    this.range = range;
    this.direction = direction;
    from = range.start();
    to = range.end();
    reader.beginScan();
  }

  @Override
  public long skippedDeletions() {
    return skippedDeletions;
  }

  @Override
  protected boolean isOnPair() {
    if (next.isEmpty()) {
      long deletionsBefore = skippedDeletions;
      skippedGaps = 0;
      next = findNext();
      long deletions = skippedDeletions - deletionsBefore;
      boolean extendsGap = skippedGaps > 1 || (skippedGaps == 1 && deletions > 0);
      if ((extendsGap || deletions >= DELETIONS_MIN) && reports < REPORTS_MAX) {
        report();
      }
    }
    return next.isPresent();
  }

  @Override
  protected KeyValue take() {
    KeyValue pair = next.orElseThrow();
    previousKey = Optional.of(pair.key());
    next = Optional.empty();
    return pair;
  }

  @Override
  protected void release() {
    section.ifPresent(Cursor::close);
    section = Optional.empty();
  }

  private Optional<KeyValue> findNext() {
    while (section.isPresent() || Gap.isBelow(from, to)) {
      if (section.isEmpty()) {
        openSection();
        continue;
      }
      Cursor pairs = section.get();
      long before = pairs.skippedDeletions();
      boolean hasNext = pairs.hasNext();
      skippedDeletions += pairs.skippedDeletions() - before;
      if (hasNext) {
        return Optional.of(pairs.next());
      }
      release();
    }
    return Optional.empty();
  }

  /** Opens the section before the next gap, or skips that gap if it begins here. */
  private void openSection() {
    Optional<Gap> gap = gaps.first(from, to, direction);
    switch (direction) {
      case FORWARD -> {
        byte[] end = gap.isPresent() ? gap.get().start().key() : to;
        from = openOrSkip(from, end) ? end : gap.orElseThrow().end().key();
      }
      case REVERSE -> {
        byte[] start = gap.isPresent() ? gap.get().end().key() : from;
        to = openOrSkip(start, to) ? start : gap.orElseThrow().start().key();
      }
    }
  }

  private boolean openOrSkip(byte[] start, byte[] end) {
    if (Gap.isBelow(start, end)) {
      section = Optional.of(view.scan(new KeyRange(start, end), direction));
    } else {
      skippedGaps++;
    }
    return section.isPresent();
  }

  private void report() {
    Optional<byte[]> nextKey = next.map(KeyValue::key);
    byte[] start =
        (direction == Direction.FORWARD ? previousKey : nextKey)
            .map(KeyRange::successor)
            .orElse(range.start());
    byte[] end = (direction == Direction.FORWARD ? nextKey : previousKey).orElse(range.end());
    if (Gap.isBelow(start, end)) {
      reports++;
      reader.add(start, end);
    }
  }
}
