package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.text.TtlText;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that decide how long imported keys live. */
final class TtlParameters {

  private static final Set<String> SKIPPING = Set.of("skip", "skip-known");
  private static final Set<String> KEEPING_OTHERS = Set.of("permanent", "skip-known");

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "How long keys live whose lines have no expiry: 1s to 3650d, none, or default for the"
              + " keyspace's default TTL. Without it, a key that was permanent stays so.")
  private Optional<String> ttl = Optional.empty();

  @Option(
      names = "--restart-ttls",
      description =
          "Give each key the time that it had left when it was exported, as for test data.")
  private boolean restartsTtls;

  @Option(
      names = "--leased",
      paramLabel = "CHOICE",
      description =
          "For keys that had a lease or a session, or were locks: skip, permanent, or a TTL. A file of consul kv export hides sessions, and takes permanent or skip-known.")
  private Optional<String> leased = Optional.empty();

  /**
   * @param withoutExpiry replaces the lifetime of rows that have no expiry
   * @param leased replaces that of leased keys, unless they are skipped
   * @param keepsPossiblyLeased whether keys whose dump hides sessions count as permanent
   */
  record Choices(
      Optional<Lifetime> withoutExpiry,
      boolean restartsTtls,
      Optional<Lifetime> leased,
      boolean skipsLeased,
      boolean keepsPossiblyLeased) {}

  Choices choices() {
    return new Choices(
        ttl.map(TtlParameters::withoutExpiry),
        restartsTtls,
        leased.filter(choice -> !SKIPPING.contains(choice)).map(TtlParameters::leased),
        leased.filter(SKIPPING::contains).isPresent(),
        leased.filter(KEEPING_OTHERS::contains).isPresent());
  }

  private static Lifetime withoutExpiry(String choice) {
    return choice.equals("default")
        ? new Lifetime.KeyspaceDefault()
        : parse(choice, "--ttl takes default, or " + TtlText.FORM);
  }

  private static Lifetime leased(String choice) {
    return parse(
        choice.equals("permanent") ? "none" : choice,
        "--leased takes skip, skip-known, permanent, or a TTL from 1s to 3650d");
  }

  private static Lifetime parse(String text, String mistake) {
    return new Lifetime.For(
        TtlText.parse(text)
            .orElseThrow(() -> CommandFailedException.usage(mistake, ""))
            .orElseThrow());
  }
}
