package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/** A token that works no longer. */
public record RevokedToken(String id, Optional<String> user, List<AccessChange.Node> silentNodes) {
  RevokedToken(JsonMembers json) {
    this(
        json.text("id"),
        json.optionalText("user"),
        json.list("silentNodes", AccessChange.Node::new));
  }
}
