package dev.kvorum.client.admin;

/** The answer to {@code DELETE /admin/tokens/ID}. */
public record RevokedToken(String id, String user) {

  RevokedToken(JsonMembers json) {
    this(json.text("id"), json.text("user"));
  }
}
