package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/** A key with its value, as it was read. Immutable. */
public final class Entry {
  private final byte[] key;
  private final byte[] value;
  private final Version version;
  private final Optional<Duration> ttl;
  private final Optional<Duration> staleness;

  /** Tells a transaction that its function may depend on the TTL. */
  private volatile boolean isTtlRead;

  /** Keeps the arrays. */
  Entry(
      byte[] key,
      byte[] value,
      Version version,
      Optional<Duration> ttl,
      Optional<Duration> staleness) {
    this.key = key;
    this.value = value;
    this.version = version;
    this.ttl = ttl;
    this.staleness = staleness;
  }

  /** Makes an entry that never expires, for the tests of an application. */
  public static Entry of(byte[] key, byte[] value, Version version) {
    return new Entry(key.clone(), value.clone(), version, Optional.empty(), Optional.empty());
  }

  /** Returns the key as text. Bytes that are not UTF-8 become U+FFFD. */
  public String key() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns a copy of the key. */
  public byte[] keyBytes() {
    return key.clone();
  }

  /** Returns the value as text. Bytes that are not UTF-8 become U+FFFD. */
  public String text() {
    return new String(value, StandardCharsets.UTF_8);
  }

  /** Returns a copy of the value. */
  public byte[] value() {
    return value.clone();
  }

  /**
   * Returns the value of a counter.
   *
   * @throws NumberFormatException if it is no decimal number of 64 bits
   */
  public long number() {
    return Long.parseLong(text());
  }

  /** Returns the version, for a {@link Condition}. */
  public Version version() {
    return version;
  }

  /** Returns how long the key had to live when it was read; empty if it never expires. */
  public Optional<Duration> ttl() {
    isTtlRead = true;
    return ttl;
  }

  Entry withTtl(Duration other) {
    return new Entry(key, value, version, Optional.of(other), staleness);
  }

  boolean isTtlRead() {
    return isTtlRead;
  }

  /** Returns how old a {@link Consistency#STALE stale} read may be, if the node knows. */
  public Optional<Duration> staleness() {
    return staleness;
  }

  /** The size of key and value. */
  long bytes() {
    return (long) key.length + value.length;
  }

  /** Compares key, value and version. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Entry entry
        && Arrays.equals(key, entry.key)
        && Arrays.equals(value, entry.value)
        && version.equals(entry.version);
  }

  @Override
  public int hashCode() {
    return Objects.hash(Arrays.hashCode(key), version);
  }

  /** Leaves out the value, which may be large or secret. */
  @Override
  public String toString() {
    return key() + " (version " + version + ", " + value.length + " bytes)";
  }
}
