package dev.kvorum.client;

import dev.kvorum.client.http.Request;
import java.util.Optional;

/** What must hold of a key at the moment when a write is applied. Immutable. */
public final class Condition {
  private static final Condition ALWAYS = new Condition(Optional.empty(), false);
  private static final Condition EXISTS = new Condition(Optional.of("*"), false);
  private static final Condition ABSENT = new Condition(Optional.empty(), true);

  /** A version has up to 20 digits, and its ETag two quotes more. */
  private static final int ETAG_LENGTH_MAX = 22;

  final Optional<String> ifMatch;
  final boolean isAbsent;

  /** Only in an atomic batch. */
  final Optional<String> ifDeadline;

  private Condition(Optional<String> ifMatch, boolean isAbsent) {
    this(ifMatch, isAbsent, Optional.empty());
  }

  private Condition(Optional<String> ifMatch, boolean isAbsent, Optional<String> ifDeadline) {
    this.ifMatch = ifMatch;
    this.isAbsent = isAbsent;
    this.ifDeadline = ifDeadline;
  }

  /**
   * The key has this version.
   *
   * @throws IllegalArgumentException for {@link Version#UNKNOWN}
   */
  public static Condition is(Version version) {
    if (!version.isKnown()) {
      throw new IllegalArgumentException("the version is unknown, as a proxy has removed the ETag");
    }
    return new Condition(Optional.of("\"" + version + "\""), false);
  }

  /** The key exists. */
  public static Condition exists() {
    return EXISTS;
  }

  /** The key does not exist, or has expired. */
  public static Condition absent() {
    return ABSENT;
  }

  /**
   * The key is as a read has found it: of the same version, or still absent. Its TTL may differ.
   */
  public static Condition unchanged(Optional<Entry> read) {
    return read.isPresent() ? is(read.get().version()) : ABSENT;
  }

  /** No condition, for a caller that wants the {@link WriteResult} of a plain write. */
  public static Condition always() {
    return ALWAYS;
  }

  /**
   * The condition of an {@code If-Match} header, which the node judges. A write on one of several
   * versions is not repeated after a lost answer.
   *
   * @param header as {@code "7", "9"}
   */
  public static Condition ifMatch(String header) {
    return new Condition(Optional.of(Request.checkHeader("If-Match", header)), false);
  }

  Condition withDeadline(Optional<String> deadline) {
    return new Condition(ifMatch, isAbsent, deadline);
  }

  /** An ETag of any length could make a batch too large for a node. */
  boolean fitsBulkLine() {
    return ifMatch.isEmpty() || (ifMatch.get().length() <= ETAG_LENGTH_MAX && isSimple());
  }

  /** Whether it is none, {@code *} or one version: writers and atomic batches take no other. */
  boolean isSimple() {
    String tag = ifMatch.orElse("*");
    if (tag.length() < 3 || !tag.startsWith("\"") || !tag.endsWith("\"")) {
      return tag.equals("*");
    }
    for (int i = 1; i < tag.length() - 1; i++) {
      if (tag.charAt(i) < '0' || tag.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    return isAbsent ? "If-None-Match: *" : ifMatch.map("If-Match: "::concat).orElse("always");
  }
}
