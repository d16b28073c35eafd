package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.client.admin.WarningList;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The warnings of {@code kv status}, from the overview of the first node that has one.
 *
 * @param overview empty if no node has given one
 * @param failure why not; empty where the nodes belong to no cluster
 */
public record StatusWarnings(Optional<JsonNode> overview, Optional<String> failure) {

  /** The node waits a second for silent ones. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Asks only the nodes that have just answered. */
  public static StatusWarnings ask(List<AdminResponse> answers) {
    Optional<String> failure = Optional.empty();
    for (AdminResponse answer : answers) {
      if (answer instanceof AdminResponse.Success success
          && success.status().clusterId().isPresent()) {
        try {
          JsonNode overview =
              new AdminClient(List.of(answer.endpoint()), TIMEOUT)
                  .trySend(AdminRoutes.OVERVIEW.of().withParameter("since", "now"))
                  .json();
          return new StatusWarnings(Optional.of(overview), Optional.empty());
        } catch (CallFailedException failed) {
          failure = Optional.of(failed.getMessage());
        }
      }
    }
    return new StatusWarnings(Optional.empty(), failure);
  }

  public List<Member> members() {
    return overview.map(Member::allOf).orElse(List.of());
  }

  Optional<JsonNode> json() {
    return overview.map(told -> told.get("warnings"));
  }

  /** Empty if there are none; else it begins with an empty line. */
  String text() {
    StringBuilder text = new StringBuilder();
    failure.ifPresent(why -> text.append("The warnings are unknown: ").append(why).append('\n'));
    overview
        .map(told -> told.get("upgrade"))
        .map(upgrade -> Upgrade.summary(AdminJson.read(upgrade, UpgradeInfo.class)))
        .ifPresent(summary -> text.append(summary).append('\n'));
    String lastStep = "";
    for (WarningList.Warning warning :
        overview
            .map(told -> AdminJson.read(told, WarningList.class).warnings())
            .orElse(List.of())) {
      text.append("%s: %s (%s)\n".formatted(warning.severity(), warning.text(), warning.name()));
      String step =
          "  "
              + warning.next()
              + "\n"
              + warning.command().map(command -> "  " + command + "\n").orElse("");
      text.append(step.equals(lastStep) ? "" : step);
      lastStep = step;
    }
    return text.isEmpty() ? "" : "\n" + text;
  }
}
