package dev.kvorum.kvnode.cli.format;

import dev.kvorum.client.http.Surrogates;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Takes key, value and TTL from an object like {@code {"key":"a","value":"x","ttlMs":5000}}. */
final class RowDecoder {

  /** The end of a key's life by the wall clock, as backups have it. */
  static final String EXPIRES_AT = "expiresAtMillis";

  /** How long the key is to live, as exports have it. */
  private static final String TTL_MS = "ttlMs";

  /** The rejects of an import with {@code --ttl none} have it. */
  private static final JsonMember FOR_EVER = JsonMember.string("ttl", "none");

  /** Members of batches that change what a line does: leaving them out would do something else. */
  private static final Set<String> UNSUPPORTED = Set.of("op", "ifMatch", "ifNoneMatch", "ttl");

  static final RowDecoder STANDARD = new RowDecoder("key", "value");

  private final String key;
  private final String value;
  private final Set<String> names = new HashSet<>(UNSUPPORTED);

  /**
   * @param key name of the member with the key
   */
  RowDecoder(String key, String value) {
    this.key = key;
    this.value = value;
    names.addAll(
        List.of(key, key + Content.BASE64, value, value + Content.BASE64, TTL_MS, EXPIRES_AT));
  }

  /** The members that it reads or refuses. */
  Set<String> names() {
    return names;
  }

  /** Empty if the key has expired. */
  Optional<Row> decode(JsonRow row) {
    try {
      Map<String, JsonMember> members = byName(row);
      Content keyContent = content(members, key);
      Content valueContent = content(members, value);
      OptionalLong ttl = ttlMillis(members);
      if (ttl.isPresent() && ttl.getAsLong() <= 0) {
        return Optional.empty();
      }
      boolean forEver = ttl.isEmpty() && members.containsKey(FOR_EVER.name());
      return Optional.of(
          Row.of(row.line(), keyContent, valueContent, forEver ? OptionalLong.of(0) : ttl));
    } catch (IllegalArgumentException wrong) {
      return Optional.of(row.malformed(String.valueOf(wrong.getMessage())));
    }
  }

  private Map<String, JsonMember> byName(JsonRow row) {
    Map<String, JsonMember> members = new HashMap<>();
    for (JsonMember member : row.members()) {
      String name = member.name();
      if (UNSUPPORTED.contains(name) && (!member.equals(FOR_EVER) || row.has(TTL_MS))) {
        throw new IllegalArgumentException(
            "'" + name + "' can't be imported, only keys, values and ttlMs");
      }
      if (names.contains(name) && members.put(name, member) != null) {
        throw new IllegalArgumentException("'" + name + "' is given twice");
      }
    }
    return members;
  }

  private static Content content(Map<String, JsonMember> members, String name) {
    JsonMember text = members.get(name);
    JsonMember base64 = members.get(name + Content.BASE64);
    if (text != null && base64 != null) {
      throw new IllegalArgumentException("'" + name + "' is given as text and as base64");
    }
    if (base64 != null) {
      return Content.Binary.ofBase64(string(base64));
    }
    if (text == null) {
      throw new IllegalArgumentException("it has no '" + name + "'");
    }
    if (Surrogates.indexOfHalfPair(string(text)) >= 0) {
      throw new IllegalArgumentException("'" + name + "' has half a surrogate pair");
    }
    return new Content.Text(text.text());
  }

  private static String string(JsonMember member) {
    if (!member.isString()) {
      throw new IllegalArgumentException(
          "'" + member.name() + "' is no string; write it in quotes");
    }
    return member.text();
  }

  /** The time that the key has left: 0 or less if it has expired. */
  private OptionalLong ttlMillis(Map<String, JsonMember> members) {
    JsonMember ttl = members.get(TTL_MS);
    if (ttl != null) {
      if (!ttl.digits().matches("[1-9][0-9]{0,11}")) {
        throw new IllegalArgumentException(
            "'ttlMs' is no number of milliseconds from 1 to 999999999999");
      }
      return OptionalLong.of(Long.parseLong(ttl.digits()));
    }
    JsonMember end = members.get(EXPIRES_AT);
    boolean isData = key.equals(EXPIRES_AT) || value.equals(EXPIRES_AT);
    if (end == null || isData || !end.isSet() || end.digits().equals("-1")) {
      return OptionalLong.empty();
    }
    if (!end.digits().matches("[1-9][0-9]{0,12}")) {
      throw new IllegalArgumentException("'" + EXPIRES_AT + "' is no time in ms since 1970");
    }
    return OptionalLong.of(Long.parseLong(end.digits()) - System.currentTimeMillis());
  }
}
