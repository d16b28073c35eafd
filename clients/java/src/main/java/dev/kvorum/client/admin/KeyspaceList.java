package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/** All keyspaces, with dropped ones that can still be restored: {@code GET /admin/keyspaces}. */
public record KeyspaceList(List<KeyspaceInfo> keyspaces) {

  KeyspaceList(JsonMembers json) {
    this(json.list("keyspaces", KeyspaceInfo::new));
  }

  public Optional<KeyspaceInfo> withId(String id) {
    return keyspaces.stream().filter(keyspace -> keyspace.id().equals(id)).findFirst();
  }
}
