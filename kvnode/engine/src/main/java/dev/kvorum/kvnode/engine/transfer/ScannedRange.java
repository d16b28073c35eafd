package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The result of scanning one part of a range.
 *
 * @param next the key at which the scan continues; empty at its end
 */
record ScannedRange(List<KeyValue> found, Optional<byte[]> next, long readBytes) {

  /**
   * @param bytesMax limit for all pairs that are read, wanted or not, so that a part also ends if
   *     nothing is found; at least one pair is read
   */
  static ScannedRange of(View view, KeyRange range, long bytesMax, Predicate<KeyValue> wanted) {
    List<KeyValue> found = new ArrayList<>();
    long bytes = 0;
    try (Cursor pairs = view.scan(range, Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        if (wanted.test(pair)) {
          found.add(pair);
        }
        bytes += pair.key().length + pair.value().length;
        if (bytes >= bytesMax) {
          return new ScannedRange(found, Optional.of(KeyRange.successor(pair.key())), bytes);
        }
      }
    }
    return new ScannedRange(found, Optional.empty(), bytes);
  }
}
