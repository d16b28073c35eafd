package dev.kvorum.client;

import dev.kvorum.client.call.ExchangeListener;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A setting of one call, as in {@code shop.put("a", "x", ttl(ofMinutes(5)))}. A call throws {@link
 * IllegalArgumentException} for an option that doesn't apply to it, or that it gets twice.
 * Immutable.
 */
public final class Option {
  private static final Option KEEP_TTL = new Option(Kind.TTL, "keep");

  final Kind kind;

  /** As it is sent. */
  final String text;

  /** A bound, a TTL in milliseconds, or a timeout or a wait in nanoseconds. */
  final long number;

  /** Only that of {@link #explain} has one. */
  final Optional<ExchangeListener> listener;

  /** Those with a parameter are sent as one. */
  enum Kind {
    TTL("ttl"),
    TTL_IF_NONE("ttl-if-none"),
    TIME_LEFT("ttl"),
    MIN("min"),
    MAX("max"),
    CONSISTENCY("consistency"),
    MAX_STALENESS("max-staleness"),
    R("r"),
    W("w"),
    EXPLAIN("explain"),
    TIMEOUT(""),
    WAIT(""),
    IDEMPOTENCY_KEY(""),
    AT_LEAST_ONCE("");

    final String parameter;

    Kind(String parameter) {
      this.parameter = parameter;
    }
  }

  private Option(Kind kind, String text) {
    this(kind, text, 0);
  }

  private Option(Kind kind, String text, long number) {
    this(kind, text, number, Optional.empty());
  }

  private Option(Kind kind, String text, long number, Optional<ExchangeListener> listener) {
    this.listener = listener;
    this.number = number;
    this.kind = kind;
    this.text = Objects.requireNonNull(text);
  }

  /**
   * For a put: the key expires after this time, from 1 s to 3650 days. A put without it removes an
   * earlier TTL; {@link #keepTtl} prevents that. For an add it counts only if the add makes the
   * key.
   */
  public static Option ttl(Duration ttl) {
    return new Option(Kind.TTL, millis(ttl) + "ms", millis(ttl));
  }

  /**
   * For an add, in place of {@link #ttl}: the key expires after this time, unless it has a TTL
   * already. That holds for an existing key too, and outside an atomic batch even if the result is
   * out of range. So the window of a rate limit always ends.
   */
  public static Option ttlIfNone(Duration ttl) {
    return new Option(Kind.TTL_IF_NONE, millis(ttl) + "ms", millis(ttl));
  }

  /** For a put or an add: the key never expires, even if its keyspace has a default TTL. */
  public static Option noTtl() {
    return new Option(Kind.TTL, "none");
  }

  /**
   * For a put: an existing key keeps its time of expiry, or stays permanent. A key that the put
   * makes gets the default TTL of its keyspace. Clusters below feature level 8 refuse the call.
   */
  public static Option keepTtl() {
    return KEEP_TTL;
  }

  /** The rest of a key's life. A line of a batch takes any number, a request only a valid TTL. */
  static Option timeLeft(long millis) {
    long valid =
        Math.max(CallOptions.TTL_MIN.toMillis(), Math.min(millis, CallOptions.TTL_MAX.toMillis()));
    return new Option(Kind.TIME_LEFT, valid + "ms", millis);
  }

  /** For an add: it changes nothing if the result would be below this. */
  public static Option min(long lowest) {
    return new Option(Kind.MIN, Long.toString(lowest), lowest);
  }

  /** For an add: it changes nothing if the result would be above this. */
  public static Option max(long highest) {
    return new Option(Kind.MAX, Long.toString(highest), highest);
  }

  /** For a read: how new its result must be. */
  public static Option consistency(Consistency consistency) {
    return new Option(Kind.CONSISTENCY, consistency.name().toLowerCase(Locale.ROOT));
  }

  /** For a read, beside {@link Consistency#STALE}: how old its result may be, up to an hour. */
  public static Option maxStaleness(Duration age) {
    return new Option(Kind.MAX_STALENESS, millis(age) + "ms");
  }

  /** For a read in a leaderless keyspace: how many replicas must answer. */
  public static Option r(Replicas replicas) {
    return new Option(Kind.R, replicas.name().toLowerCase(Locale.ROOT));
  }

  /** For a write in a leaderless keyspace: how many replicas must have it on disk. */
  public static Option w(Replicas replicas) {
    return new Option(Kind.W, replicas.name().toLowerCase(Locale.ROOT));
  }

  /**
   * For each call that takes options: how long it may take, at most 60 s. For a range, it counts
   * for each page.
   */
  public static Option timeout(Duration timeout) {
    return new Option(
        Kind.TIMEOUT, timeout.toString(), CallSettings.checkTimeout(timeout).toNanos());
  }

  /**
   * For a blocking call on one key. A get or a head waits until the key exists, or with {@link
   * Condition#isNot} until it changes. A put with {@link Condition#absent} waits in line until the
   * key is free. When the time is over, the call has the result that it would have without this
   * option. The timeout comes on top. A put with an {@link #idempotencyKey} gets only one request,
   * which waits for 50 s at most.
   */
  public static Option waitUpTo(Duration time) {
    return new Option(Kind.WAIT, time.toString(), Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
  }

  /**
   * For a write: all calls with this key within nine minutes are applied once, also those of other
   * processes. The client's own retries need none. A shard takes about 100 such writes a second.
   *
   * @param key 1 to 64 printable ASCII characters
   */
  public static Option idempotencyKey(String key) {
    return new Option(Kind.IDEMPOTENCY_KEY, Request.checkHeader("Idempotency-Key", key));
  }

  /**
   * For a put, delete or touch without a condition: it is repeated after a lost answer also where
   * nodes can't recognize a repeat, as in a leaderless keyspace. It may then be applied twice, and
   * so undo a write of another client.
   */
  public static Option atLeastOnce() {
    return new Option(Kind.AT_LEAST_ONCE, "");
  }

  /**
   * For a call on one key or a range, and for a commit: nodes say where its time went.
   *
   * @param listener gets each request of the call when it has ended, on the thread that has sent
   *     it. Exceptions are logged
   */
  public static Option explain(Consumer<Explanation> listener) {
    var reporter = new ExplanationReporter(Objects.requireNonNull(listener));
    return new Option(Kind.EXPLAIN, "true", 0, Optional.of(reporter));
  }

  /** Rounded up, as nodes do. */
  private static long millis(Duration time) {
    return time.plusNanos(999_999).toMillis();
  }

  @Override
  public String toString() {
    return (kind.name().toLowerCase(Locale.ROOT) + " " + text).strip();
  }
}
