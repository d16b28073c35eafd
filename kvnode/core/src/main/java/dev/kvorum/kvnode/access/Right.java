package dev.kvorum.kvnode.access;

import java.util.Locale;

/** A permission on a key. */
public enum Right {
  /** Get, scan, watch and check. */
  READ,
  /** Put, delete and touch, with conditions and their answers. */
  WRITE;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
