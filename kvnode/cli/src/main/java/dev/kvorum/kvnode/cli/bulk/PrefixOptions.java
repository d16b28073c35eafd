package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.keys.KeyEncoding;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options with which a restore copies keys into a live keyspace. */
public final class PrefixOptions {

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description =
          "Make no keyspace: copy the keys that begin with this into the live one, each with its own TTL. Keys that exist are left alone.")
  private Optional<String> text = Optional.empty();

  @Option(names = "--prefix64", paramLabel = "BASE64", description = "A prefix that isn't text.")
  private Optional<String> base64 = Optional.empty();

  @Option(
      names = "--overwrite",
      description =
          "With --prefix: also write the keys that exist. A leaderless keyspace needs it.")
  private boolean overwrites;

  @Option(names = "--dry-run", description = "With --prefix: print the counts, and write nothing.")
  private boolean isDryRun;

  /** Empty without a prefix. Throws if the options don't fit together. */
  public Optional<PrefixCopy> copy() {
    if (text.isPresent() && base64.isPresent()) {
      throw CommandFailedException.usage("--prefix and --prefix64 are both given", "");
    }
    // As from a variable that isn't set: it would mean all keys.
    if (text.filter(String::isEmpty).isPresent()) {
      throw CommandFailedException.usage(
          "--prefix is empty", "Without it, the whole keyspace is restored.");
    }
    Optional<byte[]> prefix =
        text.map(given -> TextArguments.checked("--prefix", given).getBytes(StandardCharsets.UTF_8))
            .or(() -> base64.map(KeyEncoding::ofBase64));
    if (prefix.isEmpty() && (overwrites || isDryRun)) {
      throw CommandFailedException.usage("--overwrite and --dry-run need --prefix", "");
    }
    return prefix.map(bytes -> new PrefixCopy(bytes, overwrites, isDryRun));
  }
}
