package dev.kvorum.client;

import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.QueryBuilder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Some keys of a keyspace, in the order of their unsigned bytes, as in {@code
 * prefix("users/").reversed().limit(10)}. Immutable.
 */
public final class Range {
  private static final Range ALL = new Range(Map.of(), Long.MAX_VALUE, Optional.empty());

  /** The bounds, the direction and whether it is a snapshot, encoded. */
  private final Map<String, String> parameters;

  final long limit;
  final Optional<String> cursor;

  private Range(Map<String, String> parameters, long limit, Optional<String> cursor) {
    this.parameters = parameters;
    this.limit = limit;
    this.cursor = cursor;
  }

  /** All keys. */
  public static Range all() {
    return ALL;
  }

  /** The keys that begin with this. */
  public static Range prefix(String prefix) {
    return prefix(Operation.utf8(prefix));
  }

  /** As {@link #prefix(String)}. */
  public static Range prefix(byte[] prefix) {
    return ALL.with("prefix64", base64(prefix));
  }

  /** The keys from {@code start}, and below {@code end}. */
  public static Range between(String start, String end) {
    return ALL.from(start).to(end);
  }

  /** Leaves out the keys below this one, in either direction. */
  public Range from(String start) {
    return from(Operation.utf8(start));
  }

  /** As {@link #from(String)}. */
  public Range from(byte[] start) {
    return with("start64", base64(start));
  }

  /** Leaves out this key and those above it, in either direction. An empty key is no bound. */
  public Range to(String end) {
    return to(Operation.utf8(end));
  }

  /** As {@link #to(String)}. */
  public Range to(byte[] end) {
    return with("end64", base64(end));
  }

  /** Begins at the highest key. */
  public Range reversed() {
    return with("reverse", "true");
  }

  /**
   * Reads all keys as they are at one moment, with each transaction whole or not at all. That needs
   * a keyspace with Raft, and pauses its writes for about as long as one put takes.
   *
   * <p>A snapshot is one response: up to 10,000 rows or 32 MiB, or what a node counts in 3 s. A
   * larger one throws {@link NotDoneException} before its first row. It has no cursor, and takes no
   * option but {@link Option#timeout}.
   */
  public Range snapshot() {
    return with("snapshot", "true");
  }

  /** Ends after this many rows. Unlike the limit of a stream, it spares the nodes the rest. */
  public Range limit(long rows) {
    if (rows < 1) {
      throw new IllegalArgumentException("a limit is at least 1, not " + rows);
    }
    return new Range(parameters, rows, cursor);
  }

  /**
   * Goes on where a page of this same range has ended.
   *
   * @param cursor from {@link Page#cursor}, also of another process
   */
  public Range resume(String cursor) {
    return new Range(parameters, limit, Optional.of(cursor));
  }

  private Range with(String name, String value) {
    Map<String, String> more = new TreeMap<>(parameters);
    more.put(name, value);
    return new Range(more, limit, cursor);
  }

  static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  Range requireNoLimit(String call) {
    if (limit != Long.MAX_VALUE) {
      throw new IllegalArgumentException(call + " takes no range with a limit");
    }
    return this;
  }

  boolean isSnapshot() {
    return parameters.containsKey("snapshot");
  }

  /** False for an empty prefix, which may come from an unset variable. */
  boolean isAll() {
    return parameters.isEmpty();
  }

  String target(String keyspace) {
    List<String> all = new ArrayList<>();
    parameters.forEach((name, value) -> all.add(name + "=" + value));
    cursor.ifPresent(text -> all.add("cursor=" + KeyTarget.queryValue(Operation.utf8(text))));
    return QueryBuilder.append(KeyTarget.ofKeyspace(keyspace), all);
  }
}
