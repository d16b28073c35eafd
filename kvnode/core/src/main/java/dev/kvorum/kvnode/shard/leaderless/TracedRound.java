package dev.kvorum.kvnode.shard.leaderless;

import static java.util.stream.Collectors.joining;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import java.util.List;

/**
 * A round of a traced request that has ended.
 *
 * @param request the one that its first replica got
 */
record TracedRound(Round<ReplicaReply> round, ReplicaRequest request, ClusterMap map) {

  void addTo(RequestTrace trace, long beganNanos) {
    trace.add(
        Stage.Kind.ROUND,
        beganNanos,
        "request=" + word() + nodes("answered", answered()) + nodes("missing", missing()));
    if (!round.hasEnough()) {
      trace.result("no-quorum");
    }
  }

  private String word() {
    return switch (request) {
      case ReplicaRequest.GetVersions _ -> "version";
      case ReplicaRequest.GetValue _, ReplicaRequest.GetValues _ -> "value";
      case ReplicaRequest.Store _ -> "store";
      case ReplicaRequest.Compare _ -> "compare";
      case ReplicaRequest.Sweep _ -> "sweep";
      case ReplicaRequest.ReadJournal _ -> "journal";
    };
  }

  private List<Long> answered() {
    return List.copyOf(round.answers().keySet());
  }

  private List<Long> missing() {
    return round.asked().stream().filter(node -> !round.answers().containsKey(node)).toList();
  }

  private String nodes(String name, List<Long> ids) {
    return ids.isEmpty()
        ? ""
        : ids.stream().map(map::ordinalOf).collect(joining(",", " " + name + "=", ""));
  }
}
