package dev.kvorum.kvnode.log;

import java.util.Optional;

/**
 * The log on this disk has lost or changed synced content, so this node must not vote. The start is
 * refused.
 */
public final class WalDamagedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final String damage;

  private WalDamagedException(String damage, String advice) {
    super(damage.isEmpty() ? advice : damage + ". " + advice);
    this.damage = damage;
  }

  /** What is damaged or missing; empty if the log is whole, and only this version can't use it. */
  public Optional<String> damage() {
    return Optional.of(damage).filter(text -> !text.isEmpty());
  }

  /** Damage at a byte of a file. */
  static WalDamagedException at(String path, long offset, String found) {
    return new WalDamagedException(
        "the log is damaged: " + path + " at offset " + offset + ": " + found, RESEED);
  }

  static WalDamagedException endsEarly(String path, long offset, long synced) {
    return at(path, offset, "no valid record, but the log was synced up to offset " + synced);
  }

  /** The disk can't read a part of the log. */
  static WalDamagedException unreadable(ReadFailedException cause) {
    return new WalDamagedException("the log is damaged: " + cause.getMessage(), RESEED);
  }

  /** A part of the log is missing. */
  static WalDamagedException missing(String what) {
    return new WalDamagedException("the log is incomplete: " + what, RESEED);
  }

  /** Valid content of a format that this version doesn't know. */
  static WalDamagedException unknownFormat(String path, long offset, String found) {
    return new WalDamagedException(
        "",
        "the log can't be read: "
            + path
            + " at offset "
            + offset
            + " holds "
            + found
            + ". Start the version of kvnode that wrote it.");
  }

  private static final String RESEED =
      "Acknowledged writes may be lost on this disk, so this node must not vote with it. Re-seed"
          + " it: move the data directory aside and start the node empty; it joins as a new node"
          + " and gets its replicas from the others. If no other node has them, keep the directory"
          + " and restore a backup.";
}
