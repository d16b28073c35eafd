package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * Whether a node may be stopped: the answer of {@code /admin/safe-to-stop} and {@code
 * /admin/nodes/ID/permit}, also with status 409.
 *
 * @param reasons why it may not
 * @param untilMillis empty if no permit was granted
 */
public record StopPermit(boolean safe, List<String> reasons, Optional<Long> untilMillis) {

  StopPermit(JsonMembers json) {
    this(json.flag("safe"), json.texts("reasons"), json.optionalLong("untilMillis"));
  }
}
