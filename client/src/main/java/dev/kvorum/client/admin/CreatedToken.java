package dev.kvorum.client.admin;

import java.util.Optional;

/**
 * The answer to {@code POST /admin/users/NAME/tokens}.
 *
 * @param token the secret, which no other answer has
 */
public record CreatedToken(String id, String user, String token, Optional<String> expiresAt) {

  CreatedToken(JsonMembers json) {
    this(json.text("id"), json.text("user"), json.text("token"), json.optionalText("expiresAt"));
  }

  /** Omits the secret, so that it can't reach a log. */
  @Override
  public String toString() {
    return "token " + id + " of user " + user;
  }
}
