package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import io.helidon.http.HttpPrologue;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The query parameters of a scan.
 *
 * @param rowsMax rows in the response; empty for a count
 */
public record ScanParameters(
    ScanCursor from,
    OptionalInt rowsMax,
    Consistency consistency,
    Projection projection,
    boolean isSnapshot) {

  /** The parameters that a cursor replaces. */
  private static final Set<String> RANGE = with(RangeParameters.NAMES, "reverse");

  /** Those that no operation on a single key takes. */
  private static final Set<String> OWN =
      with(RANGE, "limit", "cursor", "values", "delimiter", "delimiter64", "count", "snapshot");

  public static final Set<String> KNOWN =
      with(
          OWN,
          RoutesService.PARAMETER,
          "format",
          "consistency",
          "max-staleness",
          "r",
          "timeout",
          "explain");

  private static final int ROWS_DEFAULT = 1000;
  private static final Pattern POSITIVE = Pattern.compile("0*[1-9]\\d*");

  static Set<String> with(Collection<String> names, String... more) {
    return Stream.concat(names.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
  }

  /** Whether a query has parameters that only a range takes. */
  static boolean arePresentIn(HttpPrologue prologue) {
    return prologue.hasQuery()
        && Arrays.stream(prologue.query().rawValue().split("&"))
            .map(parameter -> parameter.split("=", 2)[0])
            .anyMatch(name -> OWN.contains(name) || name.equals("all"));
  }

  /** Also checks the right to read the range, be it that of a cursor. */
  static ScanParameters of(
      String keyspace,
      QueryParameters queryParameters,
      HttpLimits limits,
      KeyValueStore store,
      Caller caller) {
    RangeParameters range = RangeParameters.of(queryParameters, limits);
    ScanCursor from = from(keyspace, queryParameters, range);
    caller.requireRead(keyspace, from.range());
    Consistency consistency = RequestOptions.consistency(queryParameters, store, keyspace);
    Projection projection =
        projection(queryParameters, prefixBytes(queryParameters, range, from), limits);
    ScanParameters scan = of(from, consistency, projection, queryParameters, limits);
    from.requireListing(Listing.of(scan));
    return scan;
  }

  private static ScanParameters of(
      ScanCursor from,
      Consistency consistency,
      Projection projection,
      QueryParameters queryParameters,
      HttpLimits limits) {
    boolean isSnapshot = isSnapshot(queryParameters);
    if (!queryParameters.flag("count")) {
      return new ScanParameters(
          from,
          OptionalInt.of(rowsMax(queryParameters, limits, isSnapshot)),
          consistency,
          projection,
          isSnapshot);
    }
    if (queryParameters.has("limit")) {
      throw QueryParameters.bad("count", "counts all keys of the range: leave out limit.");
    }
    return new ScanParameters(from, OptionalInt.empty(), consistency, projection, isSnapshot);
  }

  private static boolean isSnapshot(QueryParameters queryParameters) {
    if (!queryParameters.flag("snapshot")) {
      return false;
    }
    if (queryParameters.has("cursor")) {
      throw QueryParameters.bad(
          "snapshot",
          "is one response, which no cursor continues: ask for a smaller range, or use 'kv export --snapshot'.");
    }
    if (Stream.of("consistency", "max-staleness", "r").anyMatch(queryParameters::has)) {
      throw QueryParameters.bad(
          "snapshot", "is always linearizable: leave out consistency, max-staleness and r.");
    }
    return true;
  }

  boolean isCount() {
    return rowsMax.isEmpty();
  }

  /** What the shards return. A count needs every key, also within a folder. */
  Projection ofPages() {
    return isCount() ? Projection.KEYS : projection;
  }

  /** The cursor for the rest of this scan. */
  ScanCursor cursor(KeyRange rest) {
    return new ScanCursor(rest, from.direction(), Optional.of(Listing.of(this)));
  }

  private static ScanCursor from(
      String keyspace, QueryParameters queryParameters, RangeParameters range) {
    var asked =
        new ScanCursor(
            range.range(), queryParameters.flag("reverse") ? Direction.REVERSE : Direction.FORWARD);
    Optional<String> cursor = queryParameters.text("cursor");
    if (cursor.isEmpty()) {
      return asked;
    }
    ScanCursor rest = ScanCursor.parse(cursor.get(), keyspace);
    return RANGE.stream().noneMatch(queryParameters::has)
        ? rest
        : RangeParameters.continuing(
            asked,
            rest,
            "repeat prefix, start, end and reverse exactly as in the first request, or leave them"
                + " all out.");
  }

  /** A cursor that replaces the range also stands for its prefix. */
  private static int prefixBytes(
      QueryParameters queryParameters, RangeParameters range, ScanCursor from) {
    return from.listing().isPresent() && RANGE.stream().noneMatch(queryParameters::has)
        ? from.listing().get().prefixBytes()
        : range.prefix().length;
  }

  private static Projection projection(
      QueryParameters queryParameters, int prefixBytes, HttpLimits limits) {
    if (RangeParameters.isEmpty(queryParameters, "delimiter")) {
      throw QueryParameters.bad("delimiter", "is empty: give one, such as /, or leave it out.");
    }
    return new Projection(
        QueryParameters.isTrue("values", queryParameters.text("values").orElse("true"))
            ? Projection.Content.VALUES
            : Projection.Content.SIZES,
        prefixBytes,
        RangeParameters.bytes(queryParameters, "delimiter", limits));
  }

  private static int rowsMax(
      QueryParameters queryParameters, HttpLimits limits, boolean isSnapshot) {
    if (!queryParameters.has("limit")) {
      return isSnapshot ? limits.scanRowsMax() : Math.min(ROWS_DEFAULT, limits.scanRowsMax());
    }
    String text = queryParameters.text("limit").orElseThrow();
    if (!POSITIVE.matcher(text).matches()) {
      throw QueryParameters.bad(
          "limit", "is a number from 1 on, not '" + QueryParameters.quoted(text) + "'.");
    }
    return new BigInteger(text).min(BigInteger.valueOf(limits.scanRowsMax())).intValue();
  }
}
