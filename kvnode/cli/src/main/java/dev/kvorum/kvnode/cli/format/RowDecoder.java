package dev.kvorum.kvnode.cli.format;

import dev.kvorum.client.http.Surrogates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Takes key, value and lifetime from an object like {@code {"key":"a","value":"x","ttlMs":5000}}.
 */
final class RowDecoder {

  /** Members of batches that change what a line does: leaving them out would do something else. */
  private static final Set<String> UNSUPPORTED = Set.of("op", "ifMatch", "ifNoneMatch");

  private final String key;
  private final String value;
  private final OtherFields otherFields;
  private final Set<String> contentNames = new HashSet<>();
  private final Set<String> names = new HashSet<>(UNSUPPORTED);

  RowDecoder(ReadOptions options) {
    key = options.keyColumn().orElse("key");
    value = options.valueColumn().orElse("value");
    otherFields = new OtherFields(options.ignoredFields());
    contentNames.addAll(List.of(key, key + Content.BASE64, value, value + Content.BASE64));
    names.addAll(contentNames);
    names.addAll(OtherFields.KNOWN);
  }

  /** The members that it reads or refuses. */
  Set<String> names() {
    return names;
  }

  boolean hasKeyOrValue(JsonRow row) {
    return row.members().stream().anyMatch(member -> contentNames.contains(member.name()));
  }

  boolean statesExpiry(JsonRow row) {
    return row.members().stream().anyMatch(otherFields::statesExpiry);
  }

  Row decode(JsonRow row) {
    try {
      Map<String, JsonMember> members = new HashMap<>();
      List<JsonMember> others = new ArrayList<>();
      for (JsonMember member : row.members()) {
        String name = member.name();
        if (contentNames.contains(name)) {
          if (members.put(name, member) != null) {
            throw new IllegalArgumentException("'" + name + "' is given twice");
          }
        } else if (UNSUPPORTED.contains(name) && !otherFields.isIgnored(name)) {
          throw new IllegalArgumentException(
              "'" + name + "' can't be imported, only keys, values and their expiry");
        } else {
          others.add(member);
        }
      }
      Content keyContent = content(members, key);
      Content valueContent = content(members, value);
      // The script for Redis in the manual of 0.7.0 wrote its permanent keys in this form.
      Lifetime unsaid =
          keyContent instanceof Content.Binary && valueContent instanceof Content.Binary
              ? new Lifetime.UnknownOfCopy()
              : new Lifetime.KeyspaceDefault();
      return Row.of(row.line(), keyContent, valueContent, otherFields.lifetime(others, unsaid));
    } catch (IllegalArgumentException wrong) {
      return row.malformed(row.key(key), String.valueOf(wrong.getMessage()));
    }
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
}
