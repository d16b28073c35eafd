package dev.kvorum.client.admin;

import java.util.List;

/** The zones that are preferred for leaders: {@code GET} and {@code PUT /admin/leader-zones}. */
public record PreferredZones(List<String> zones) {

  PreferredZones(JsonMembers json) {
    this(json.texts("zones"));
  }
}
