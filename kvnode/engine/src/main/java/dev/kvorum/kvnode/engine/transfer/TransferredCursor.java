package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Predicate;

/** Filters the transferred pairs from a scan of the source. */
final class TransferredCursor implements Cursor {

  private final Cursor source;
  private final Predicate<KeyValue> isTransferred;
  private Optional<KeyValue> next;

  TransferredCursor(Cursor source, Predicate<KeyValue> isTransferred) {
    this.source = source;
    this.isTransferred = isTransferred;
    next = findNext();
  }

  @Override
  public boolean hasNext() {
    if (next.isPresent()) {
      var _ = source.hasNext(); // throws if the scan is closed
    }
    return next.isPresent();
  }

  @Override
  public KeyValue next() {
    KeyValue found = next.orElseThrow(NoSuchElementException::new);
    next = findNext();
    return found;
  }

  @Override
  public void close() {
    source.close();
  }

  private Optional<KeyValue> findNext() {
    while (source.hasNext()) {
      KeyValue pair = source.next();
      if (isTransferred.test(pair)) {
        return Optional.of(pair);
      }
    }
    return Optional.empty();
  }
}
