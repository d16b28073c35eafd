package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.common.Json;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A slow second implementation of the table of rights in docs/reference/permissions.md. It reads
 * requests as text, and uses nothing of the node's.
 */
final class RightsTable {

  private static final List<String> LEVELS = List.of("none", "view", "operate", "all");

  /** The changes that the level operate allows; a star is one segment of the path. */
  private static final List<String> OPERATIONS =
      List.of(
          "POST /admin/safe-to-stop",
          "POST /admin/upgrade",
          "PUT /admin/leader-zones",
          "PUT /admin/topology",
          "POST /admin/shards/*/leader",
          "POST /admin/shards/*/move",
          "POST /admin/shards/*/replace",
          "POST /admin/comparison",
          "POST /admin/nodes/*/drain",
          "POST /admin/nodes/*/undrain",
          "POST /admin/nodes/*/permit",
          "DELETE /admin/nodes/*/permit",
          "DELETE /admin/nodes/*",
          "DELETE /admin/operations/*",
          "PUT /admin/keyspaces/*");

  /**
   * @param grants as {@code default:orders/:read,write}
   */
  record Role(String name, String level, List<String> grants) {

    /** Keys have a character for each byte. */
    boolean may(String right, String keyspace, Predicate<String> isUnder) {
      return grants.stream()
          .map(grant -> grant.split(":", -1))
          .anyMatch(
              parts ->
                  (parts[0].equals("*") || parts[0].equals(keyspace))
                      && parts[2].contains(right)
                      && isUnder.test(latin1(parts[1].getBytes(StandardCharsets.UTF_8))));
    }

    boolean mayAll(List<String> rights, String keyspace, Predicate<String> isUnder) {
      return rights.stream().allMatch(right -> may(right, keyspace, isUnder));
    }

    boolean mayUse(String keyspace) {
      return may("", keyspace, _ -> true);
    }
  }

  record Call(String method, String target, List<String> headers, String body) {

    String path() {
      return target.split("\\?", -1)[0];
    }

    /** Also in its form with base64. */
    Optional<String> parameter(String name) {
      for (String pair : target.substring(target.indexOf('?') + 1).split("&", -1)) {
        String value = pair.substring(pair.indexOf('=') + 1);
        if (pair.startsWith(name + "=")) {
          return Optional.of(URLDecoder.decode(value, StandardCharsets.ISO_8859_1));
        } else if (pair.startsWith(name + "64=")) {
          return Optional.of(latin1(Base64.getUrlDecoder().decode(value)));
        }
      }
      return Optional.empty();
    }
  }

  private RightsTable() {}

  static boolean isPublic(Call call) {
    return call.path().startsWith("/health/") || call.path().equals("/metrics");
  }

  /** For a bulk batch: whether it is taken at all. */
  static boolean allows(Role role, Call call) {
    String[] parts = call.path().split("/", 4);
    return switch (parts[1]) {
      case "admin" -> LEVELS.indexOf(role.level()) >= LEVELS.indexOf(level(call));
      case "watch" -> role.may("read", parts[2], call.parameter("prefix").orElse("")::startsWith);
      case "kv" ->
          call.parameter("routes").isPresent()
              ? role.mayUse(parts[2])
              : allowsOnKeys(role, call, parts);
      default -> isPublic(call);
    };
  }

  /** Of each line of a batch. */
  static List<Boolean> allowsLines(Role role, Call call) {
    return call.body()
        .lines()
        .map(line -> Json.parse(line.getBytes(StandardCharsets.UTF_8)))
        .map(
            line ->
                role.mayAll(
                    switch (line.path("op").asText()) {
                      case "get", "check" -> List.of("read");
                      case "add" -> List.of("read", "write");
                      default -> List.of("write");
                    },
                    call.path().substring("/kv/".length()),
                    latin1(line.path("key").asText().getBytes(StandardCharsets.UTF_8))::startsWith))
        .toList();
  }

  private static String level(Call call) {
    if (call.path().matches("/admin/(cuts|undecided|copier).*")) {
      return "all";
    }
    if (List.of("GET", "HEAD", "OPTIONS").contains(call.method())) {
      return "view";
    }
    String request = call.method() + " " + call.path();
    return OPERATIONS.stream().anyMatch(form -> request.matches(form.replace("*", "[^/]+")))
        ? "operate"
        : "all";
  }

  private static boolean allowsOnKeys(Role role, Call call, String[] parts) {
    String keyspace = parts[2];
    boolean reads = call.method().equals("GET") || call.method().equals("HEAD");
    Optional<String> key =
        parts.length == 4
            ? Optional.of(
                URLDecoder.decode(parts[3].replace("+", "%2B"), StandardCharsets.ISO_8859_1))
            : call.parameter("key");
    if (call.method().equals("OPTIONS")) {
      return role.mayUse(keyspace);
    }
    if (key.isPresent() && call.parameter("add").isPresent()) {
      return role.mayAll(List.of("read", "write"), keyspace, key.get()::startsWith);
    }
    if (key.isPresent()) {
      return role.may(reads ? "read" : "write", keyspace, key.get()::startsWith);
    }
    if (reads) {
      return role.may("read", keyspace, prefix -> isRangeUnder(call, prefix));
    }
    if (call.method().equals("DELETE")) {
      return role.may("read,write", keyspace, prefix -> isRangeUnder(call, prefix));
    }
    return role.mayUse(keyspace)
        && (call.parameter("atomic").isEmpty() || !allowsLines(role, call).contains(false));
  }

  /** Whether the lowest and the highest key that a scan could return begin with the prefix. */
  private static boolean isRangeUnder(Call call, String granted) {
    String prefix = call.parameter("prefix").orElse("");
    String start = call.parameter("start").orElse("");
    String end = call.parameter("end").orElse("");
    if (call.parameter("cursor").isPresent()) {
      ByteBuffer cursor =
          ByteBuffer.wrap(Base64.getUrlDecoder().decode(call.parameter("cursor").get()));
      start = latin1(cursor.array()).substring(4, 4 + cursor.getShort(2));
      end = latin1(cursor.array()).substring(6 + start.length(), cursor.limit() - 4);
    }
    String lowest = start.compareTo(prefix) > 0 ? start : prefix;
    String highest = prefix + "\u00ff".repeat(1024);
    if (!end.isEmpty() && end.compareTo(highest) <= 0) {
      char last = end.charAt(end.length() - 1);
      highest =
          end.substring(0, end.length() - 1)
              + (last == 0 ? "" : (char) (last - 1) + "\u00ff".repeat(1024));
    }
    return lowest.startsWith(granted) && highest.startsWith(granted);
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
