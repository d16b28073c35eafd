package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** A row of a listing without values: a {@link Key} or a {@link Folder}. Immutable. */
public abstract sealed class ListItem {
  private final byte[] name;

  private ListItem(byte[] name) {
    this.name = name;
  }

  /** Returns the whole key, or the folder with its last delimiter, as UTF-8. */
  public String name() {
    return new String(name, StandardCharsets.UTF_8);
  }

  /** Returns a copy of the name. */
  public byte[] nameBytes() {
    return name.clone();
  }

  /** Returns the name. */
  @Override
  public String toString() {
    return name();
  }

  /** A key without its value. */
  public static final class Key extends ListItem {
    private final long valueBytes;
    private final Version version;
    private final Optional<Duration> ttl;

    Key(byte[] name, long valueBytes, Version version, Optional<Duration> ttl) {
      super(name);
      this.valueBytes = valueBytes;
      this.version = version;
      this.ttl = ttl;
    }

    /** Returns the size of the value. */
    public long valueBytes() {
      return valueBytes;
    }

    /** Returns the version, for a {@link Condition}. */
    public Version version() {
      return version;
    }

    /** Returns how long the key had to live when it was read; empty if it never expires. */
    public Optional<Duration> ttl() {
      return ttl;
    }
  }

  /** The common beginning of one key or more, up to a delimiter. */
  public static final class Folder extends ListItem {
    Folder(byte[] name) {
      super(name);
    }
  }
}
