package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** What has happened to a key, as a {@link Watch} reports it. Immutable. */
public final class Change {
  private final Type type;
  private final byte[] key;
  private final Optional<Entry> entry;
  private final Optional<Version> version;

  /** The kinds of change. */
  public enum Type {
    /** The key was written, or is listed. An add is a put. */
    PUT,
    /** The key was deleted. */
    DELETE,
    /** The key's TTL is over. */
    EXPIRE
  }

  /** Keeps the array. */
  Change(Type type, byte[] key, Optional<Entry> entry, Optional<Version> version) {
    this.type = type;
    this.version = version;
    this.key = key;
    this.entry = entry;
  }

  /** Returns what has happened. */
  public Type type() {
    return type;
  }

  /** Returns the key as text. Bytes that are not UTF-8 become U+FFFD. */
  public String key() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns a copy of the key. */
  public byte[] keyBytes() {
    return key.clone();
  }

  /** Returns the value and version after a put, without the TTL; empty if the key is gone. */
  public Optional<Entry> entry() {
    return entry;
  }

  /**
   * Returns the version of the change. Each change of {@link Keyspace#watchAll} has one, which is
   * above those of the key's earlier changes; in other watches only puts have one.
   */
  public Optional<Version> version() {
    return version;
  }

  @Override
  public String toString() {
    return type + " " + key();
  }
}
