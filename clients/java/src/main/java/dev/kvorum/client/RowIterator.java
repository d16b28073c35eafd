package dev.kvorum.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Hands out the rows of a range, and reads the next page when those of the last are used up. */
final class RowIterator<T> implements Iterator<T> {
  private final Function<Range, Page<T>> pages;
  private Optional<Range> rest;
  private Iterator<T> rows = Collections.emptyIterator();

  private RowIterator(Range range, Function<Range, Page<T>> pages) {
    this.pages = pages;
    rest = Optional.of(range);
  }

  static <T> Stream<T> stream(Range range, Function<Range, Page<T>> pages) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            new RowIterator<>(range, pages), Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }

  @Override
  public boolean hasNext() {
    while (!rows.hasNext() && rest.isPresent()) {
      rows = Collections.emptyIterator(); // frees the last page, which may have 32 MiB
      Range range = rest.get();
      Page<T> page = pages.apply(range);
      rows = page.rows().iterator();
      long left = range.limit - page.rows().size();
      rest = page.cursor().filter(cursor -> left > 0).map(at -> range.resume(at).limit(left));
    }
    return rows.hasNext();
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return rows.next();
  }
}
