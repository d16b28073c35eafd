package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.http.HttpPrologue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The query parameters of a range deletion. An empty variable in a script must not empty a
 * keyspace, so a range is never open by default.
 *
 * @param rest the range, or what the cursor has left of it
 */
public record DeletionParameters(KeyRange rest, Duration timeout) {

  public static final Set<String> KNOWN =
      ScanParameters.with(RangeParameters.NAMES, "all", "cursor", "timeout", "explain");

  private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(30);

  private static final String RANGES = "a prefix, or both start and end, or all=true";

  /** Also checks the rights on the range. */
  static DeletionParameters of(
      String keyspace, HttpPrologue prologue, HttpLimits limits, Caller caller) {
    // The slash is that of a key which is empty, or begins with an unescaped question mark.
    if (prologue.uriPath().rawPath().endsWith("/")) {
      throw emptyKey();
    }
    QueryParameters queryParameters = QueryParameters.of(prologue, KNOWN);
    var asked = new ScanCursor(range(queryParameters, limits), Direction.FORWARD);
    caller.requireDelete(keyspace, asked.range());
    ScanCursor rest =
        queryParameters
            .text("cursor")
            .map(text -> ScanCursor.parse(text, keyspace))
            .map(cursor -> RangeParameters.continuing(asked, cursor, "repeat them exactly."))
            .orElse(asked);
    rest.requireListing(Listing.DELETION);
    return new DeletionParameters(
        rest.range(), RequestOptions.timeout(queryParameters, limits, TIMEOUT_DEFAULT));
  }

  /** The cursor for the rest of a deletion. */
  static ScanCursor cursor(KeyRange rest) {
    return new ScanCursor(rest, Direction.FORWARD, Optional.of(Listing.DELETION));
  }

  private static KeyRange range(QueryParameters queryParameters, HttpLimits limits) {
    boolean isNamed = RangeParameters.NAMES.stream().anyMatch(queryParameters::has);
    if (queryParameters.flag("all")) {
      if (isNamed) {
        throw QueryParameters.bad("all", "is given beside a range: give " + RANGES + ".");
      }
      return KeyRange.ALL;
    }
    if (!isNamed) {
      throw emptyKey();
    }
    for (String name : List.of("prefix", "start", "end")) {
      if (RangeParameters.isEmpty(queryParameters, name)) {
        throw QueryParameters.bad(name, "is empty. A deletion takes " + RANGES + ".");
      }
    }
    RangeParameters range = RangeParameters.of(queryParameters, limits);
    if (range.prefix().length == 0 && (range.start().length == 0 || range.end().length == 0)) {
      throw QueryParameters.bad(
          range.start().length == 0 ? "start" : "end",
          "is missing. A deletion takes " + RANGES + ".");
    }
    return range.range();
  }

  private static Problem.ProblemException emptyKey() {
    return Problem.of(
            ProblemType.BAD_KEY,
            "The key is empty. Keys are at /kv/{keyspace}/{key}. To delete a range, send DELETE"
                + " /kv/{keyspace}, without a slash at its end, with "
                + RANGES
                + ".")
        .asException();
  }
}
