package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Sets the zones that are preferred for leaders; an empty list ends the preference. */
public record SetLeaderZones(List<String> zones) implements MetaCommand.StateChange {

  public SetLeaderZones {
    zones = List.copyOf(new TreeSet<>(zones));
  }

  /** A zone without nodes is most likely misspelled. One that is preferred already may stay. */
  public Optional<RequestRefusal> refusal(ClusterState state) {
    List<String> known =
        state.nodes().stream()
            .map(NodeInfo::zone)
            .filter(zone -> !zone.isEmpty())
            .distinct()
            .sorted()
            .toList();
    String hint =
        known.isEmpty()
            ? "no node has the setting 'zone'"
            : "the nodes are in " + String.join(", ", known);
    return zones.stream()
        .filter(zone -> !known.contains(zone) && !state.leaderZones().contains(zone))
        .findFirst()
        .map(
            zone ->
                new RequestRefusal(
                    RequestRefusal.Kind.CONFLICT,
                    "no node is in zone '%s': %s".formatted(zone, hint)));
  }

  @Override
  public ClusterState applyUnversioned(ClusterState before) {
    return before.withLeaderZones(zones);
  }
}
