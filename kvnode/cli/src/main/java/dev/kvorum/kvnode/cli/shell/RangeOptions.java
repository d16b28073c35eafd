package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.Range;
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

  public boolean hasLimit() {
    return limit.isPresent();
  }

  /** How many rows are wanted. */
  long limit() {
    long rows = limit.orElse(Long.MAX_VALUE);
    if (rows < 1) {
      throw CommandFailedException.usage("--limit must be at least 1", "");
    }
    return rows;
  }

  /** Without the limit. The node checks that a cursor fits the bounds. */
  public Range range() {
    prefix.ifPresent(text -> TextArguments.checked("--prefix", text));
    start.ifPresent(text -> TextArguments.checked("--start", text));
    end.ifPresent(text -> TextArguments.checked("--end", text));
    Range range = prefix.map(Range::prefix).orElse(Range.all());
    range = start.map(range::from).orElse(range);
    range = end.map(range::to).orElse(range);
    range = cursor.map(range::resume).orElse(range);
    return reverse ? range.reversed() : range;
  }
}
