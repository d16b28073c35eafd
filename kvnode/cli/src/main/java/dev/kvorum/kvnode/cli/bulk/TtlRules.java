package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides how long each key of an import lives, from its row, the options and the keyspace. */
final class TtlRules {

  /** The most that a node takes as {@code ttlMs}. */
  static final long TTL_MILLIS_MAX = 999_999_999_999L;

  private static final Lifetime FOR_EVER = new Lifetime.For(0);

  private final TtlParameters.Choices choices;
  private final TargetKeyspace keyspace;
  private long expired;
  private long skippedLeased;
  private long leftToKeyspace;

  TtlRules(TtlParameters.Choices choices, TargetKeyspace keyspace) {
    this.choices = choices;
    this.keyspace = keyspace;
  }

  /**
   * Returns the row as it is to be written, or its refusal; nothing if it is left out.
   *
   * @throws CommandFailedException if the user must decide for the whole file
   */
  Optional<Row> apply(Row.Pair pair) {
    return switch (pair.lifetime()) {
      case Lifetime.Permanent _ -> checked(pair, choices.withoutExpiry().orElse(FOR_EVER));
      case Lifetime.KeyspaceDefault byKeyspace -> {
        leftToKeyspace += choices.withoutExpiry().isEmpty() ? 1 : 0;
        yield checked(pair, choices.withoutExpiry().orElse(byKeyspace));
      }
      case Lifetime.UnknownOfCopy _ ->
          checked(pair, choices.withoutExpiry().orElseGet(() -> ofUnknown(pair)));
      case Lifetime.Leased _ -> ofLeased(pair);
      case Lifetime.PossiblyLeased _ -> ofPossiblyLeased(pair);
      case Lifetime.Remaining remaining -> ofRemaining(pair, remaining);
      case Lifetime.For given -> checked(pair, given);
      case Lifetime.Until until ->
          choices.restartsTtls() ? restarted(pair, until) : until(pair, until);
    };
  }

  private Lifetime ofUnknown(Row.Pair pair) {
    return switch (keyspace.defaultTtl()) {
      case NONE -> new Lifetime.KeyspaceDefault();
      case SET -> throw undecided(pair, "keyspace " + keyspace.name() + " has a default TTL");
      case UNKNOWN ->
          throw undecided(
              pair, "the nodes are too old to say whether the keyspace has a default TTL");
    };
  }

  private static CommandFailedException undecided(Row.Pair pair, String why) {
    return CommandFailedException.usage(
        Row.place(pair.line(), Optional.of(pair.key()))
            + ": the file doesn't say whether this key was permanent, and "
            + why,
        "Decide for all lines without an expiry: --ttl none makes their keys permanent, and --ttl"
            + " default gives them the keyspace's TTL.");
  }

  private Optional<Row> ofLeased(Row.Pair pair) {
    if (choices.skipsLeased()) {
      skippedLeased++;
      return Optional.empty();
    }
    return choices.leased().isPresent()
        ? checked(pair, choices.leased().get())
        : Optional.of(
            pair.refused(
                "it had a lease or a session, or was a lock, and nothing here would end it; choose"
                    + " --leased skip, a TTL as in --leased 30s, or --leased permanent"));
  }

  /** A choice to skip leased keys, or to give them a TTL, would hit all keys of such a dump. */
  private Optional<Row> ofPossiblyLeased(Row.Pair pair) {
    if (!choices.keepsPossiblyLeased()) {
      throw CommandFailedException.usage(
          Row.place(pair.line(), Optional.of(pair.key()))
              + ": the file doesn't say whether a session held this key, because consul kv export"
              + " leaves sessions out",
          "A dump of Consul's /v1/kv/?recurse shows them. To import this file, choose: --leased"
              + " permanent makes all its keys permanent, and --leased skip-known does the same but"
              + " leaves out the locks that their flags show.");
    }
    return checked(pair, choices.withoutExpiry().orElse(FOR_EVER));
  }

  private Optional<Row> ofRemaining(Row.Pair pair, Lifetime.Remaining remaining) {
    if (!choices.restartsTtls()) {
      throw CommandFailedException.usage(
          Row.place(pair.line(), Optional.of(pair.key()))
              + ": the file has the time that this key had left, but not its expiry, so the key may"
              + " have expired since",
          "Export the keys again with this version of kv. Or add --restart-ttls, which counts such"
              + " TTLs from now and brings expired keys back.");
    }
    return checked(pair, new Lifetime.For(remaining.millis()));
  }

  private Optional<Row> restarted(Row.Pair pair, Lifetime.Until until) {
    return until.ttlMillis().isPresent()
        ? checked(pair, new Lifetime.For(until.ttlMillis().getAsLong()))
        : Optional.of(
            pair.refused(
                "it has an expiry but no ttlMs, so its TTL can't begin anew. To give all keys one TTL,"
                    + " use --ignore expiresAtMillis,expiresAt --ttl 1h."));
  }

  private Optional<Row> until(Row.Pair pair, Lifetime.Until until) {
    if (until.epochMillis() <= System.currentTimeMillis()) {
      expired++;
      return Optional.empty();
    }
    return checked(pair, until);
  }

  /** Refuses what a node would refuse. */
  private Optional<Row> checked(Row.Pair pair, Lifetime lifetime) {
    long ttlMillis =
        lifetime instanceof Lifetime.Until until
            ? until.epochMillis() - System.currentTimeMillis()
            : lifetime instanceof Lifetime.For(long millis) ? millis : 0;
    if (ttlMillis > TTL_MILLIS_MAX) {
      return Optional.of(
          pair.refused(
              "it expires in more than 31 years, the longest TTL; shorten that, or make such keys"
                  + " permanent: import their rejects with --ignore ttlMs,expiresAtMillis --ttl none"));
    }
    if (ttlMillis != 0 && keyspace.isLeaderless()) {
      return Optional.of(
          pair.refused(
              "it would expire, but keyspace %s is leaderless and has no TTLs; choose a keyspace with mode raft"
                  .formatted(keyspace.name())));
    }
    return Optional.of(pair.with(lifetime));
  }

  /** What was left out so far. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (expired > 0) {
      warnings.add(keysAre(expired) + " left out: their expiry has passed");
    }
    if (skippedLeased > 0) {
      warnings.add(keysAre(skippedLeased) + " left out by --leased skip");
    }
    return warnings;
  }

  private static String keysAre(long count) {
    return count == 1 ? "1 key is" : count + " keys are";
  }

  /** For the end of an import: says that typed rows have got the default TTL, as any put does. */
  Optional<String> defaultTtlNotice() {
    return leftToKeyspace > 0 && keyspace.isKnownToHaveDefaultTtl()
        ? Optional.of(
            "%d lines have no TTL, so their keys expire by the default TTL of keyspace %s. --ttl none makes them permanent."
                .formatted(leftToKeyspace, keyspace.name()))
        : Optional.empty();
  }
}
