package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/** The warnings in {@code GET /admin/overview}, the worst first. */
public record WarningList(List<Warning> warnings) {

  WarningList(JsonMembers json) {
    this(json.list("warnings", Warning::new));
  }

  /**
   * @param severity {@code critical}, {@code warning} or {@code info}
   * @param shards their ids, as are {@code nodes}
   * @param next what to do
   */
  public record Warning(
      String name,
      String severity,
      String text,
      List<String> shards,
      List<String> nodes,
      String next,
      Optional<String> command) {

    Warning(JsonMembers json) {
      this(
          json.text("name"),
          json.text("severity"),
          json.text("text"),
          json.texts("shards"),
          json.texts("nodes"),
          json.text("next"),
          json.optionalText("command"));
    }
  }
}
