package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Page;
import dev.kvorum.client.Range;
import dev.kvorum.client.http.Failure;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the pages of a range up to a number of rows, and keeps the cursor of the rest.
 *
 * @param <T> a row
 */
public final class RangeReader<T> {

  private final Function<Range, Page<T>> pages;
  private final long rowsMax;
  private Range rest;
  private Optional<String> cursor = Optional.empty();
  private boolean isBegun;
  private long rows;
  private long readAtMillis;

  public RangeReader(RangeOptions options, Function<Range, Page<T>> pages) {
    this.pages = pages;
    rowsMax = options.limit();
    rest = options.range();
  }

  public boolean hasNext() {
    return !isBegun || (cursor.isPresent() && rows < rowsMax);
  }

  public List<T> next() {
    Page<T> page;
    try {
      page = RateLimitRetry.call(() -> pages.apply(rest.limit(rowsMax - rows)));
    } catch (NotDoneException failed) {
      throw incomplete(failed);
    }
    isBegun = true;
    readAtMillis = System.currentTimeMillis();
    rows += page.rows().size();
    cursor = page.cursor();
    rest = cursor.map(rest::resume).orElse(rest);
    return page.rows();
  }

  private CommandFailedException incomplete(NotDoneException failed) {
    CommandFailedException failure = CallFailures.notDone(failed);
    boolean isLost = CallFailures.last(failed).orElse(null) instanceof Failure.Lost;
    if (rows == 0 && !isLost) {
      return failure;
    }
    return new CommandFailedException(
        failure.exitCode(),
        failure.getMessage() + "; the scan is incomplete after " + rows + " rows",
        isLost
            ? "Reading changes nothing: run it again, or go on with --start and the last key."
            : failure.advice());
  }

  /** When the last page came, by the wall clock. The TTLs of its rows count from then. */
  public long readAtMillis() {
    return readAtMillis;
  }

  /** How many rows were read. */
  public long rows() {
    return rows;
  }

  /** Where the rest begins; empty at the end of the range. */
  public Optional<String> cursor() {
    return cursor;
  }
}
