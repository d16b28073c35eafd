package dev.kvorum.client.admin;

import java.util.List;

/**
 * What the answer to each change of users or tokens has, also with status 404.
 *
 * @param silentNodes those that have not confirmed the change, and may still use the former rights
 */
public record AccessChange(List<Node> silentNodes) {

  AccessChange(JsonMembers json) {
    this(json.list("silentNodes", Node::new));
  }

  public record Node(String id, int ordinal, String address) {

    Node(JsonMembers json) {
      this(json.text("id"), json.intValue("ordinal"), json.text("address"));
    }
  }
}
