package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.QueryParameters;
import java.util.Arrays;
import java.util.List;

/** The query parameters that name a range of keys. Each is empty if it is left out. */
record RangeParameters(byte[] prefix, byte[] start, byte[] end) {

  static final List<String> NAMES =
      List.of("prefix", "prefix64", "start", "start64", "end", "end64");

  static RangeParameters of(QueryParameters queryParameters, HttpLimits limits) {
    byte[] start = bytes(queryParameters, "start", limits);
    byte[] end = bytes(queryParameters, "end", limits);
    if (end.length > 0 && Arrays.compareUnsigned(start, end) > 0) {
      throw QueryParameters.bad(
          "start", "is above end. A range covers start <= key < end, also with reverse=true.");
    }
    return new RangeParameters(bytes(queryParameters, "prefix", limits), start, end);
  }

  KeyRange range() {
    return new KeyRange(start, end).intersect(KeyRange.prefix(prefix));
  }

  /** A part of a key, as {@code name} or {@code name64}. */
  static byte[] bytes(QueryParameters queryParameters, String name, HttpLimits limits) {
    byte[] bytes = queryParameters.bytesOr64(name).orElse(new byte[0]);
    if (bytes.length > limits.keyBytesMax()) {
      throw QueryParameters.bad(
          name, "has " + bytes.length + " bytes; keys have at most " + limits.keyBytesMax() + ".");
    }
    return bytes;
  }

  /** Whether {@code name} or {@code name64} is given without a value. */
  static boolean isEmpty(QueryParameters queryParameters, String name) {
    return queryParameters.bytesOr64(name).filter(bytes -> bytes.length == 0).isPresent();
  }

  /** The rest of a range that a cursor names; it must belong to the range that was asked for. */
  static ScanCursor continuing(ScanCursor asked, ScanCursor rest, String remedy) {
    if (!rest.canContinue(asked)) {
      throw QueryParameters.bad(
          "cursor", "belongs to another range than the other parameters: " + remedy);
    }
    return rest;
  }
}
