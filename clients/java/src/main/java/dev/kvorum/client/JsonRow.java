package dev.kvorum.client;

import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A line of a node's answer. Its methods throw {@link IllegalArgumentException} for a member that
 * is missing or malformed.
 */
record JsonRow(Map<String, String> members) {
  boolean has(String name) {
    return members.containsKey(name);
  }

  /** Whether it has the member as text or in base64. */
  boolean hasBytes(String name) {
    return has(name) || has(name + "64");
  }

  Optional<String> optional(String name) {
    return Optional.ofNullable(members.get(name));
  }

  String text(String name) {
    return optional(name).orElseThrow(() -> new IllegalArgumentException("no '" + name + "'"));
  }

  byte[] bytes(String name) {
    return has(name)
        ? Operation.utf8(text(name))
        : Base64.getUrlDecoder().decode(text(name + "64"));
  }

  long number(String name) {
    return Long.parseLong(text(name));
  }

  Version version() {
    return Version.parse(text("etag"));
  }

  Optional<Duration> ttl() {
    return Reply.millis(optional("ttlMs"));
  }
}
