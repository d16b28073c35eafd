package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.Range;
import dev.kvorum.kvnode.engine.KeyRange;
import java.nio.charset.StandardCharsets;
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

  @Option(
      names = "--snapshot",
      description = "Read all keys as they are at one moment, with each transaction whole.")
  private boolean snapshot;

  public boolean isSnapshot() {
    return snapshot;
  }

  public boolean isReversed() {
    return reverse;
  }

  public boolean hasLimit() {
    return limit.isPresent();
  }

  /** How many rows are wanted. */
  public long limit() {
    long rows = limit.orElse(Long.MAX_VALUE);
    if (rows < 1) {
      throw CommandFailedException.usage("--limit must be at least 1", "");
    }
    return rows;
  }

  /** Without the limit. The node checks that a cursor fits the bounds. */
  public Range range() {
    check();
    Range range = prefix.map(Range::prefix).orElse(Range.all());
    range = start.map(range::from).orElse(range);
    range = end.map(range::to).orElse(range);
    range = cursor.map(range::resume).orElse(range);
    range = snapshot ? range.snapshot() : range;
    return reverse ? range.reversed() : range;
  }

  /** Only the bounds, for a verb that picks the rows itself. */
  public KeyRange bounds() {
    check();
    return KeyRange.prefix(bytes(prefix)).intersect(new KeyRange(bytes(start), bytes(end)));
  }

  private static byte[] bytes(Optional<String> text) {
    return text.orElse("").getBytes(StandardCharsets.UTF_8);
  }

  private void check() {
    prefix.ifPresent(text -> TextArguments.checked("--prefix", text));
    start.ifPresent(text -> TextArguments.checked("--start", text));
    end.ifPresent(text -> TextArguments.checked("--end", text));
    if (snapshot && cursor.isPresent()) {
      throw CommandFailedException.usage(
          "--snapshot takes no --cursor", "The rest of a range would be of another moment.");
    }
  }
}
