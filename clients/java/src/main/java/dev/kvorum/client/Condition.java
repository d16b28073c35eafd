package dev.kvorum.client;

import dev.kvorum.client.http.Request;
import java.util.Optional;

/** What must hold of a key at the moment when a write is applied, or of a read. Immutable. */
public final class Condition {
  private static final Condition ALWAYS = new Condition(Optional.empty(), Optional.empty());
  private static final Condition EXISTS = new Condition(Optional.of("*"), Optional.empty());
  private static final Condition ABSENT = new Condition(Optional.empty(), Optional.of("*"));

  /** A version has up to 20 digits, and its ETag two quotes more. */
  private static final int ETAG_LENGTH_MAX = 22;

  final Optional<String> ifMatch;
  final Optional<String> ifNoneMatch;

  /** Only in an atomic batch. */
  final Optional<String> ifDeadline;

  private Condition(Optional<String> ifMatch, Optional<String> ifNoneMatch) {
    this(ifMatch, ifNoneMatch, Optional.empty());
  }

  private Condition(
      Optional<String> ifMatch, Optional<String> ifNoneMatch, Optional<String> ifDeadline) {
    this.ifMatch = ifMatch;
    this.ifNoneMatch = ifNoneMatch;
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
    return new Condition(Optional.of("\"" + version + "\""), Optional.empty());
  }

  /**
   * The key has another version than this, or is missing. It is meant for {@link
   * Keyspace#getIf(String, Condition, Option...)}. A write with it is not repeated after a lost
   * answer, and an atomic batch can't check it.
   *
   * @throws IllegalArgumentException for {@link Version#UNKNOWN}
   */
  public static Condition isNot(Version version) {
    return new Condition(Optional.empty(), is(version).ifMatch);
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
    return new Condition(Optional.of(Request.checkHeader("If-Match", header)), Optional.empty());
  }

  Condition withDeadline(Optional<String> deadline) {
    return new Condition(ifMatch, ifNoneMatch, deadline);
  }

  /** An ETag of any length could make a batch too large for a node. */
  boolean fitsBulkLine() {
    return isSimple() && (ifMatch.isEmpty() || ifMatch.get().length() <= ETAG_LENGTH_MAX);
  }

  /** Whether it is none, {@code *} or one version: writers and atomic batches take no other. */
  boolean isSimple() {
    if (!ifNoneMatch.orElse("*").equals("*")) {
      return false;
    }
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
    return ifNoneMatch
        .map("If-None-Match: "::concat)
        .or(() -> ifMatch.map("If-Match: "::concat))
        .orElse("always");
  }
}
