package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * A page of the prepared writes whose transactions a fenced shard was to decide.
 *
 * @param next the cursor of the following page; empty after the last
 */
public record UndecidedWrites(List<Write> writes, Optional<String> next) {
  UndecidedWrites(JsonMembers json) {
    this(json.list("writes", Write::new), json.optionalText("next"));
  }

  /**
   * @param op {@code put}, {@code delete} or {@code touch}
   * @param ttlMs 0 for none; empty if the key keeps its deadline
   */
  public record Write(
      String transaction, String op, String key64, Optional<String> value64, Optional<Long> ttlMs) {
    Write(JsonMembers json) {
      this(
          json.text("transaction"),
          json.text("op"),
          json.text("key64"),
          json.optionalText("value64"),
          json.optionalLong("ttlMs"));
    }
  }
}
