package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.http.HttpPrologue;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The query parameters of a scan.
 *
 * @param rowsMax rows in the response
 */
public record ScanParameters(ScanCursor from, int rowsMax, Consistency consistency) {

  public static final Set<String> KNOWN =
      Set.of(
          "prefix",
          "prefix64",
          "start",
          "start64",
          "end",
          "end64",
          "limit",
          "reverse",
          "cursor",
          "consistency",
          "max-staleness",
          "r",
          "timeout",
          "explain");

  private static final String ROWS_DEFAULT = "1000";
  private static final byte[] OPEN = {};

  /** The parameters that a cursor replaces. */
  private static final List<String> RANGE =
      List.of("prefix", "prefix64", "start", "start64", "end", "end64", "reverse");

  /** Whether a query has parameters that only a scan takes. */
  static boolean arePresentIn(HttpPrologue prologue) {
    return prologue.hasQuery()
        && Arrays.stream(prologue.query().rawValue().split("&"))
            .map(parameter -> parameter.split("=", 2)[0])
            .anyMatch(
                name -> RANGE.contains(name) || name.equals("limit") || name.equals("cursor"));
  }

  /** Also checks the right to read the range, be it that of a cursor. */
  static ScanParameters of(
      String keyspace,
      QueryParameters queryParameters,
      HttpLimits limits,
      KeyValueStore store,
      Caller caller) {
    ScanCursor from = from(keyspace, queryParameters, limits);
    caller.requireRead(keyspace, from.range());
    return new ScanParameters(
        from,
        rowsMax(queryParameters, limits),
        RequestOptions.consistency(queryParameters, store, keyspace));
  }

  private static ScanCursor from(
      String keyspace, QueryParameters queryParameters, HttpLimits limits) {
    var asked = new ScanCursor(range(queryParameters, limits), direction(queryParameters));
    Optional<String> cursor = queryParameters.text("cursor");
    if (cursor.isEmpty()) {
      return asked;
    }
    ScanCursor rest = ScanCursor.parse(cursor.get(), keyspace);
    if (RANGE.stream().anyMatch(queryParameters::has) && !rest.canContinue(asked)) {
      throw QueryParameters.bad(
          "cursor",
          "belongs to another range than the other parameters: repeat prefix, start, end and"
              + " reverse exactly as in the first request, or leave them all out.");
    }
    return rest;
  }

  private static KeyRange range(QueryParameters queryParameters, HttpLimits limits) {
    byte[] start = bound(queryParameters, "start", limits);
    byte[] end = bound(queryParameters, "end", limits);
    if (end.length > 0 && Arrays.compareUnsigned(start, end) > 0) {
      throw QueryParameters.bad(
          "start", "is above end. A scan covers start <= key < end, also with reverse=true.");
    }
    return new KeyRange(start, end)
        .intersect(KeyRange.prefix(bound(queryParameters, "prefix", limits)));
  }

  private static byte[] bound(QueryParameters queryParameters, String name, HttpLimits limits) {
    byte[] bound = queryParameters.bytesOr64(name).orElse(OPEN);
    if (bound.length > limits.keyBytesMax()) {
      throw QueryParameters.bad(
          name, "has " + bound.length + " bytes; keys have at most " + limits.keyBytesMax() + ".");
    }
    return bound;
  }

  private static Direction direction(QueryParameters queryParameters) {
    return QueryParameters.isTrue("reverse", queryParameters.text("reverse").orElse("false"))
        ? Direction.REVERSE
        : Direction.FORWARD;
  }

  private static int rowsMax(QueryParameters queryParameters, HttpLimits limits) {
    String text = queryParameters.text("limit").orElse(ROWS_DEFAULT);
    if (!text.matches("0*[1-9]\\d*")) {
      throw QueryParameters.bad(
          "limit", "is a number from 1 on, not '" + QueryParameters.quoted(text) + "'.");
    }
    return new BigInteger(text).min(BigInteger.valueOf(limits.scanRowsMax())).intValue();
  }
}
