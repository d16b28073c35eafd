package dev.kvorum.client.admin;

import java.util.Locale;

/** A user's rights on the admin port. Each level includes those before it. */
public enum AdminLevel {
  NONE,
  /** Read. */
  VIEW,
  /** Change nodes and shards, get permits, finish an upgrade, make and change keyspaces. */
  OPERATE,
  /** Drop and undrop keyspaces, change users and tokens. */
  ALL;

  public boolean includes(AdminLevel other) {
    return compareTo(other) >= 0;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
