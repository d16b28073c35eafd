package dev.kvorum.client;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterators;
import java.util.function.Consumer;

/** Adds up the rows that neighbouring pages of a count have for the same folder. */
final class FolderCounts extends Spliterators.AbstractSpliterator<FolderCount> {
  private final Iterator<Optional<FolderCount>> rows;
  private Optional<FolderCount> open = Optional.empty();

  FolderCounts(Iterator<Optional<FolderCount>> rows) {
    super(Long.MAX_VALUE, ORDERED | NONNULL);
    this.rows = rows;
  }

  @Override
  public boolean tryAdvance(Consumer<? super FolderCount> action) {
    while (rows.hasNext()) {
      Optional<FolderCount> row = rows.next();
      if (row.isEmpty()) {
        continue;
      }
      if (open.isEmpty()) {
        open = row;
      } else if (Arrays.equals(open.get().folder().nameBytes(), row.get().folder().nameBytes())) {
        open =
            Optional.of(
                new FolderCount(row.get().folder(), open.get().count().plus(row.get().count())));
      } else {
        return pass(action, row);
      }
    }
    return open.isPresent() && pass(action, Optional.empty());
  }

  private boolean pass(Consumer<? super FolderCount> action, Optional<FolderCount> next) {
    FolderCount complete = open.orElseThrow();
    open = next;
    action.accept(complete);
    return true;
  }
}
