package dev.kvorum.client;

/** Where a {@link Watch} begins. Immutable. */
public final class From {
  /** With the changes from now on. */
  public static final From NOW = new From("now");

  /** With all keys that exist, as puts, and then the changes. */
  public static final From START = new From("start");

  /** As it is sent. */
  final String text;

  private From(String text) {
    this.text = text;
  }

  /**
   * With the changes after those that an earlier watch has delivered, also in another process.
   *
   * @param cursor from {@link Watch#cursor}. It is valid for the length of the keyspace's history.
   */
  public static From cursor(String cursor) {
    return switch (cursor) {
      case "now" -> NOW;
      case "start" -> START;
      default -> new From(cursor);
    };
  }

  @Override
  public String toString() {
    return text;
  }
}
