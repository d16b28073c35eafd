package dev.kvorum.client.admin;

import java.util.Optional;

/** A user's token, without its secret. Times are in ISO 8601. */
public record TokenInfo(String id, String note, String createdAt, Optional<String> expiresAt) {

  TokenInfo(JsonMembers json) {
    this(
        json.text("id"), json.text("note"), json.text("createdAt"), json.optionalText("expiresAt"));
  }
}
