package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/** The restores that a cluster has recorded: {@code GET /admin/restores}. */
public record RestoreList(List<RestoreInfo> restores) {

  RestoreList(JsonMembers json) {
    this(json.list("restores", RestoreInfo::new));
  }

  /** A restore is identified by its name and the id of its backup. */
  public Optional<RestoreInfo> find(String name, String backup) {
    return restores.stream()
        .filter(restore -> restore.name().equals(name) && restore.backup().equals(backup))
        .findFirst();
  }
}
