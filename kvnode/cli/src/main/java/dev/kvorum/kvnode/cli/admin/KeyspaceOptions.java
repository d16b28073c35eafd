package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.kvnode.text.SizeText;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The settings of a keyspace that can be given when it is made, and changed at any time. */
final class KeyspaceOptions {
  @Option(names = "--shards", paramLabel = "N", description = "How many, 1 to 256.")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "How long keys live that are written without a TTL, from now on: 1s to 3650d, or none.")
  private Optional<String> ttl = Optional.empty();

  @Option(
      names = "--history",
      paramLabel = "TIME",
      description = "How long changes are kept for 'kv watch': 1m to 7d, or none.")
  private Optional<String> history = Optional.empty();

  @Option(
      names = "--history-keeps",
      paramLabel = "WHAT",
      description =
          "keys; renewals, also for incremental backups; or values, also for 'kv watch --changes all'.")
  private Optional<String> historyKeeps = Optional.empty();

  @Option(
      names = "--quota",
      paramLabel = "SIZE",
      converter = Size.class,
      description =
          "Size of all replicas above which puts are refused, such as 512Mi or 10Gi, or none.")
  private Optional<Long> quota = Optional.empty();

  @Option(
      names = "--log-writes",
      arity = "1",
      paramLabel = "true|false",
      description = "Whether nodes log who writes which key, on their standard output.")
  private Optional<Boolean> logWrites = Optional.empty();

  /** Reads a size; a text that is none is a mistake. */
  static final class Size implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return (text.equals("none") ? Optional.of(0L) : SizeText.parse(text))
          .orElseThrow(
              () ->
                  new TypeConversionException("'" + text + "' is no size: write " + SizeText.FORM));
    }
  }

  KeyspaceSettings with(
      Optional<String> mode,
      Optional<String> engine,
      Optional<Integer> replicas,
      Optional<Boolean> readOnly) {
    return new KeyspaceSettings(
        shards, ttl, history, historyKeeps, quota, mode, engine, replicas, logWrites, readOnly);
  }
}
