package dev.kvorum.client.http;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The success that nodes of all releases send to a kind of request. It relies only on what proxies
 * keep: they change the case of headers, the framing, the charset and the form of an ETag.
 */
public enum ExpectedAnswer {
  VALUE,
  KEY_WRITTEN,
  KEY_DELETED,
  /** The new number, after an add. */
  NUMBER,
  RANGE_DELETED("deleted"),
  JSON_LINES,
  /** A result for each line of an atomic batch, also if one of them has failed. */
  ATOMIC_RESULTS,
  EVENTS,
  BACKUP_ROWS,
  NO_CONTENT,
  STATUS("nodeId"),
  CLUSTER("operations"),
  KEYSPACES("keyspaces"),
  USERS("users"),
  RESTORES("restores", "id"),
  OPERATIONS("running"),
  UPGRADE("level"),
  LEADER_ZONES("zones"),
  TOPOLOGY("machines"),
  COMPARISON("verdict"),
  OVERVIEW("answeredBy"),
  /** One keyspace, node, user, token, cut or operation. */
  RESOURCE("id", "name", "operation", "removed");

  private static final String BINARY = "application/octet-stream";
  private static final String NDJSON = "application/x-ndjson";
  private static final int NUMBER_BYTES_MAX = 20;
  private static final int DOCUMENT_BYTES_MAX = 64 << 20;

  /** A JSON document of this kind has at least one of them. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> members;

  ExpectedAnswer(String... members) {
    this.members = List.of(members);
  }

  static ExpectedAnswer to(Request request) {
    String path = request.target().split("\\?", 2)[0];
    if (!path.startsWith("/kv/")) {
      return path.startsWith("/watch/") ? EVENTS : toAdminRequest(path);
    }
    if (!KeyTarget.hasKey(request.target())) {
      if (request.method().equals("DELETE")) {
        return RANGE_DELETED;
      }
      return hasParameter(request, "atomic=true") ? ATOMIC_RESULTS : JSON_LINES;
    }
    return switch (request.method()) {
      case "GET" -> VALUE;
      case "DELETE" -> KEY_DELETED;
      default -> hasParameter(request, "add=") ? NUMBER : KEY_WRITTEN;
    };
  }

  private static boolean hasParameter(Request request, String start) {
    String target = request.target();
    return target.contains("?".concat(start)) || target.contains("&".concat(start));
  }

  private static ExpectedAnswer toAdminRequest(String path) {
    if (path.startsWith("/admin/cuts/")) {
      return path.endsWith("/rows") ? BACKUP_ROWS : NO_CONTENT;
    }
    if (path.startsWith("/admin/restores/") && path.endsWith("/rows")) {
      return NO_CONTENT;
    }
    return switch (path) {
      case "/admin/status" -> STATUS;
      case "/admin/cluster" -> CLUSTER;
      case "/admin/keyspaces" -> KEYSPACES;
      case "/admin/users" -> USERS;
      case "/admin/restores" -> RESTORES;
      case "/admin/operations" -> OPERATIONS;
      case "/admin/upgrade" -> UPGRADE;
      case "/admin/leader-zones" -> LEADER_ZONES;
      case "/admin/topology" -> TOPOLOGY;
      case "/admin/comparison" -> COMPARISON;
      case "/admin/overview" -> OVERVIEW;
      default -> RESOURCE;
    };
  }

  /** How much of a body {@link #matches} needs: nothing of a stream, which may pause. */
  int bodyBytesNeeded() {
    if (this == KEY_WRITTEN) {
      return 1;
    }
    if (this == NUMBER) {
      return NUMBER_BYTES_MAX + 1;
    }
    return members.isEmpty() ? 0 : DOCUMENT_BYTES_MAX;
  }

  boolean matches(ResponseHead head, byte[] body) {
    int status = head.status();
    if (status != 204 && this != KEY_WRITTEN && head.contentEncoding().isPresent()) {
      return false;
    }
    return switch (this) {
      case VALUE -> status == 200 && isAboutKey(head) && hasTypeOfValue(head);
      // Not by its type: Apache httpd guesses one from a key such as index.html.
      case KEY_WRITTEN -> (status == 200 || status == 201) && body.length == 0 && isAboutKey(head);
      case KEY_DELETED -> status == 204 && isAboutKey(head);
      case NUMBER -> (status == 200 || status == 201) && isNumber(body) && isAboutKey(head);
      case JSON_LINES -> status == 200 && head.hasType(NDJSON);
      case ATOMIC_RESULTS -> (status == 200 || status == 412) && head.hasType(NDJSON);
      case EVENTS -> status == 200 && head.hasType("text/event-stream");
      case BACKUP_ROWS -> status == 200 && head.hasType(BINARY);
      case NO_CONTENT -> status == 204;
      case RANGE_DELETED,
          STATUS,
          CLUSTER,
          KEYSPACES,
          USERS,
          RESTORES,
          OPERATIONS,
          UPGRADE,
          LEADER_ZONES,
          TOPOLOGY,
          COMPARISON,
          OVERVIEW,
          RESOURCE ->
          status / 100 == 2 && members.stream().anyMatch(JsonTexts.orNone(body)::containsKey);
    };
  }

  private static boolean isNumber(byte[] body) {
    try {
      Long.parseLong(new String(body, StandardCharsets.ISO_8859_1));
      return true;
    } catch (NumberFormatException other) {
      return false;
    }
  }

  /** Some proxies remove ETags. Then the node's {@code Cache-Control} must be there, unchanged. */
  private static boolean isAboutKey(ResponseHead head) {
    return head.version().isPresent()
        || (head.header("ETag").isEmpty()
            && head.header("Cache-Control").filter("no-cache"::equals).isPresent());
  }

  /** A proxy may give values another type, but web pages can have numbers as ETags, too. */
  private static boolean hasTypeOfValue(ResponseHead head) {
    return head.hasType(BINARY) || (head.version().isPresent() && !head.hasType("text/html"));
  }
}
