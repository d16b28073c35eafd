package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.http.KeyTarget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The range of keys that a verb reads. */
public final class RangeOptions {

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys that begin with this.")
  private Optional<String> prefix = Optional.empty();

  @Option(names = "--start", paramLabel = "KEY", description = "From this key on, inclusive.")
  private Optional<String> start = Optional.empty();

  @Option(names = "--end", paramLabel = "KEY", description = "Up to this key, exclusive.")
  private Optional<String> end = Optional.empty();

  @Option(names = "--limit", paramLabel = "N", description = "Stop after N rows. Default: all.")
  private Optional<Long> limit = Optional.empty();

  @Option(names = "--reverse", description = "From the last key to the first.")
  private boolean reverse;

  @Option(
      names = "--cursor",
      paramLabel = "CURSOR",
      description = "Go on where an earlier scan stopped.")
  private Optional<String> cursor = Optional.empty();

  /** Where to begin; empty for the beginning of the range. */
  public Optional<String> cursor() {
    return cursor;
  }

  /** How many rows are wanted. */
  public long limit() {
    long rows = limit.orElse(Long.MAX_VALUE);
    if (rows < 1) {
      throw CommandFailedException.usage("--limit must be at least 1", "");
    }
    return rows;
  }

  /**
   * The target of a request for a page.
   *
   * @param from the cursor of the page before, or that of the options
   * @param consistency parameters of the query, already encoded
   */
  public String target(
      String keyspace, Optional<String> from, long rows, List<String> consistency) {
    List<String> query = new ArrayList<>();
    query.add("limit=" + rows);
    query.addAll(consistency);
    from.ifPresent(text -> query.add("cursor=" + encoded(text)));
    if (from.equals(cursor)) { // the first page: the node checks that a given cursor fits the range
      addRange(query);
    }
    return KeyTarget.ofKeyspace(keyspace) + "?" + String.join("&", query);
  }

  private void addRange(List<String> query) {
    prefix.ifPresent(text -> query.add("prefix=" + encoded(text)));
    start.ifPresent(text -> query.add("start=" + encoded(text)));
    end.ifPresent(text -> query.add("end=" + encoded(text)));
    if (reverse) {
      query.add("reverse=true");
    }
  }

  private static String encoded(String text) {
    return KeyTarget.queryValue(text.getBytes(StandardCharsets.UTF_8));
  }
}
