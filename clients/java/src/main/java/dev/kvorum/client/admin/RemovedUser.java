package dev.kvorum.client.admin;

import java.util.List;

/** A user that is gone, with its tokens. */
public record RemovedUser(String name, List<AccessChange.Node> silentNodes) {
  RemovedUser(JsonMembers json) {
    this(json.text("name"), json.list("silentNodes", AccessChange.Node::new));
  }
}
