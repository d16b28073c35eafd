package dev.kvorum.client.admin;

import java.util.List;

/**
 * {@code GET /admin/standbys}: the oldest first, with the keyspaces that were promoted and still
 * serve.
 */
public record StandbyList(List<StandbyInfo> standbys) {
  StandbyList(JsonMembers json) {
    this(json.list("standbys", StandbyInfo::new));
  }
}
