package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * The answer to {@code POST /admin/users/NAME/tokens}.
 *
 * @param token the secret, which no other answer has
 */
public record CreatedToken(
    String id,
    String note,
    String createdAt,
    Optional<String> expiresAt,
    String user,
    String token,
    List<AccessChange.Node> silentNodes) {

  CreatedToken(JsonMembers json) {
    this(
        json.text("id"),
        json.text("note"),
        json.text("createdAt"),
        json.optionalText("expiresAt"),
        json.text("user"),
        json.text("token"),
        json.list("silentNodes", AccessChange.Node::new));
  }

  /** Omits the secret, so that it can't reach a log. */
  @Override
  public String toString() {
    return "token " + id + " of user " + user;
  }
}
