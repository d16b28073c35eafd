package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.client.admin.WarningList;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.Member;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

  /** Empty if the nodes are older than standbys. */
  Optional<JsonNode> standbysJson() {
    return overview.map(told -> told.get("standbys"));
  }

  /** Empty if there are none; else it begins with an empty line. */
  String text() {
    StringBuilder text = new StringBuilder();
    failure.ifPresent(why -> text.append("The warnings are unknown: ").append(why).append('\n'));
    overview
        .map(told -> told.get("upgrade"))
        .map(upgrade -> Upgrade.summary(AdminJson.read(upgrade, UpgradeInfo.class)))
        .ifPresent(summary -> text.append(summary).append('\n'));
    overview.ifPresent(told -> text.append(readOnly(told)).append(standbys(told)));
    String lastStep = "";
    for (WarningList.Warning warning :
        overview
            .map(told -> AdminJson.read(told, WarningList.class).warnings())
            .orElse(List.of())) {
      text.append(
          "%s: %s (%s)\n"
              .formatted(
                  warning.severity(), PrintableText.escaped(warning.text()), warning.name()));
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

  private static String readOnly(JsonNode overview) {
    return overview
        .path("keyspaces")
        .valueStream()
        .map(keyspace -> AdminJson.read(keyspace, KeyspaceInfo.class))
        .filter(
            keyspace ->
                keyspace.readOnly() && List.of("active", "changing").contains(keyspace.phase()))
        .map(keyspace -> "Keyspace %s is read-only\n".formatted(keyspace.name()))
        .collect(Collectors.joining());
  }

  /** The standbys that follow their sources. Each of the others has a warning. */
  private static String standbys(JsonNode overview) {
    return overview
        .path("standbys")
        .valueStream()
        .map(standby -> AdminJson.read(standby, StandbyInfo.class))
        .filter(standby -> List.of("following", "switching").contains(standby.phase()))
        .map(
            standby ->
                "Standby %s of %s is %s, %s behind%s\n"
                    .formatted(
                        standby.id(),
                        standby.name(),
                        standby.phase(),
                        standby.lagMillis().map(TimeText::rounded).orElse("-"),
                        standby
                            .problem()
                            .map(
                                why -> "; its last round has failed: " + PrintableText.escaped(why))
                            .orElse("")))
        .collect(Collectors.joining());
  }
}
