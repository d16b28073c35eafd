package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Finds which of many neighbouring keys a view lacks: by one scan, where gets would cost more. */
final class AbsentKeys {

  /** A scan begins by reading a block of each file, which the filters spare a get. */
  private static final StepSize SCANNED_KEYS_MIN =
      new StepSize("copied keys that are worth a scan", 128, 1);

  /** A get takes about as long as scanning so many bytes of small pairs. */
  private static final long BYTES_PER_GET = 256;

  /** The scanned pairs are on the heap. */
  private static final StepSize SCANNED_BYTES_MAX =
      new StepSize("bytes scanned for copied keys", 512 << 10, 16);

  private AbsentKeys() {}

  /**
   * The pairs for which the view has no key.
   *
   * @param pairs in key order
   * @param keyInView for the key of a pair; it keeps the order
   */
  static List<KeyValue> among(List<KeyValue> pairs, UnaryOperator<byte[]> keyInView, View view) {
    Predicate<byte[]> isAbsent =
        pairs.size() < SCANNED_KEYS_MIN.get()
            ? key -> view.get(key).isEmpty()
            : byScan(
                view,
                new KeyRange(
                    keyInView.apply(pairs.getFirst().key()),
                    keyInView.apply(pairs.getLast().key())),
                Math.min(SCANNED_BYTES_MAX.get(), pairs.size() * BYTES_PER_GET));
    return pairs.stream().filter(pair -> isAbsent.test(keyInView.apply(pair.key()))).toList();
  }

  /** The key at the end of the range takes a get, as do those that the scan has not reached. */
  private static Predicate<byte[]> byScan(View view, KeyRange range, long bytesMax) {
    ScannedRange scanned = ScannedRange.of(view, range, bytesMax, _ -> true);
    byte[] end = scanned.next().orElse(range.end());
    Set<ByteBuffer> present =
        scanned.found().stream()
            .map(pair -> ByteBuffer.wrap(pair.key()))
            .collect(Collectors.toSet());
    return key ->
        Arrays.compareUnsigned(key, end) < 0
            ? !present.contains(ByteBuffer.wrap(key))
            : view.get(key).isEmpty();
  }
}
