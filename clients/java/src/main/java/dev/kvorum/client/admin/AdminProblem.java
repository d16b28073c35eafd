package dev.kvorum.client.admin;

import java.util.Optional;

/** The body of an answer that is no success (RFC 9457). */
public record AdminProblem(
    String type, Optional<String> title, int status, Optional<String> detail) {

  AdminProblem(JsonMembers json) {
    this(
        json.text("type"),
        json.optionalText("title"),
        json.intValue("status"),
        json.optionalText("detail"));
  }
}
