package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.text.PrintableText;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What all parts of one copier share.
 *
 * @param sourceName of the keyspace in the source's cluster
 * @param name that the standby is to get in the target's
 * @param copier a random id of this process, not 0
 * @param threads runs each task on a thread of its own
 * @param log gets a line for the user at each event
 */
public record Link(
    Site source,
    String sourceName,
    Site target,
    String name,
    long copier,
    Clock clock,
    Executor threads,
    Consumer<String> log) {
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** Shards take new settings in a fraction of this time, unless they have no leader. */
  private static final Duration NEW_SETTINGS_MAX = Duration.ofSeconds(10);

  NameState sourceState() {
    return source.state(sourceName);
  }

  NameState targetState() {
    return target.state(name);
  }

  NameState commitAtSource(CopierCommand command) {
    return source.commit(sourceName, command);
  }

  NameState commitAtTarget(CopierCommand command) {
    return target.commit(name, command);
  }

  /** Waits until a condition holds, and returns whether it did in time. */
  boolean await(Duration time, BooleanSupplier condition) {
    long deadline = clock.nanos() + time.toNanos();
    while (!condition.getAsBoolean()) {
      if (clock.nanos() - deadline >= 0) {
        return false;
      }
      clock.sleepNanos(this, POLL_NANOS);
    }
    return true;
  }

  /**
   * Waits until all shards of a keyspace have the settings of its handover, as this value has it.
   * The node that answers may have an older or a newer map.
   */
  void awaitShards(Site site, Keyspace keyspace) {
    BooleanSupplier isConfigured =
        () -> {
          NameState state = site.state(keyspace.plainName());
          return state
              .keyspace(keyspace.id())
              .filter(now -> now.handover().isAt(keyspace.handover()) && state.isConfigured(now))
              .isPresent();
        };
    if (!await(NEW_SETTINGS_MAX, isConfigured)) {
      throw new SiteException(
          "the shards of keyspace %s have not followed its last change in time: 'kv status' there shows why"
              .formatted(keyspace.name()));
    }
  }

  /** Makes a text fit for meta, and for a terminal. */
  static String asProblem(String text) {
    String safe = Token.redact(PrintableText.escaped(text));
    return safe.substring(0, Math.min(safe.length(), CopierCommand.CHARACTERS_MAX));
  }
}
