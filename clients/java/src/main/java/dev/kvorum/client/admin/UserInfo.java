package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * A user: {@code GET} and {@code PUT /admin/users/NAME}.
 *
 * @param admin its level on the admin port
 * @param limits empty if it has none
 * @param silentNodes in the answer to a change
 */
public record UserInfo(
    String name,
    List<Grant> grants,
    Optional<String> admin,
    Optional<Limits> limits,
    List<TokenInfo> tokens,
    Optional<List<AccessChange.Node>> silentNodes) {

  UserInfo(JsonMembers json) {
    this(
        json.text("name"),
        json.list("grants", Grant::new),
        json.optionalText("admin"),
        json.optional("limits", Limits::new),
        json.list("tokens", TokenInfo::new),
        json.optionalList("silentNodes", AccessChange.Node::new));
  }

  /**
   * @param may {@code read}, {@code write} or both
   */
  public record Grant(String keyspace, String prefix, List<String> may) {

    Grant(JsonMembers json) {
      this(json.text("keyspace"), json.text("prefix"), json.texts("may"));
    }
  }

  /** For each node; 0 for no limit. */
  public record Limits(long requestsPerSecond, long bytesPerSecond) {
    public static final Limits NONE = new Limits(0, 0);

    Limits(JsonMembers json) {
      this(json.longValue("requestsPerSecond"), json.longValue("bytesPerSecond"));
    }
  }
}
