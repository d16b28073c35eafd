package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.StatusInfo;

/** Reads {@code GET /admin/status} for {@link AdminPorts}. */
final class StatusParser {

  private StatusParser() {}

  static StatusInfo read(JsonNode json) {
    return StatusInfo.of(json);
  }
}
