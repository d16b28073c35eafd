package dev.kvorum.kvnode.cli.status;

import dev.kvorum.client.admin.StatusInfo;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The status of several nodes, merged. For each shard the leader with the highest term counts: only
 * a leader knows its followers' lag, and a deposed leader may not know yet that it was deposed.
 * Pure.
 *
 * @param shards by id, in order
 * @param members empty if no node has given an overview
 */
public record ClusterView(
    List<StatusInfo> statuses, Collection<StatusInfo.Shard> shards, List<Member> members) {

  private static final Comparator<StatusInfo.Shard> BY_AUTHORITY =
      Comparator.comparing(ClusterView::claimsLeadership)
          .thenComparing(shard -> shard.local().map(StatusInfo.Replica::term).orElse(-1L))
          .thenComparing(StatusInfo.Shard::epoch);

  private static final Comparator<String> BY_NUMBER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  public static ClusterView of(List<AdminResponse> answers) {
    return of(answers, List.of());
  }

  static ClusterView of(List<AdminResponse> answers, List<Member> members) {
    List<StatusInfo> told =
        answers.stream()
            .filter(AdminResponse.Success.class::isInstance)
            .map(answer -> ((AdminResponse.Success) answer).status())
            .toList();
    Map<String, StatusInfo.Shard> shards = new TreeMap<>(BY_NUMBER);
    for (StatusInfo status : told) {
      for (StatusInfo.Shard shard : status.shards()) {
        shards.merge(
            shard.id(),
            shard,
            (known, other) -> BY_AUTHORITY.compare(known, other) >= 0 ? known : other);
      }
    }
    return new ClusterView(told, List.copyOf(shards.values()), members);
  }

  public Optional<String> clusterId() {
    return statuses.stream().flatMap(status -> status.clusterId().stream()).findFirst();
  }

  public long readyNodes() {
    return statuses.stream().filter(StatusInfo::isReady).count();
  }

  public boolean everyShardHasLeader() {
    return !shards.isEmpty()
        && shards.stream()
            .allMatch(shard -> shard.isLeaderless() || shard.leaderNode().isPresent());
  }

  /** The name a node gives itself, else its address, else its id. */
  public String nameOf(String node) {
    Map<String, String> names = new LinkedHashMap<>();
    statuses.forEach(status -> names.putIfAbsent(status.nodeId(), status.name()));
    members.forEach(member -> names.putIfAbsent(member.id(), member.name()));
    statuses.stream()
        .flatMap(status -> status.nodes().stream())
        .forEach(known -> names.putIfAbsent(known.id(), known.address()));
    String name = names.getOrDefault(node, node);
    return Member.replacedIds(members).contains(node) ? name + Member.REPLACED : name;
  }

  private static boolean claimsLeadership(StatusInfo.Shard shard) {
    return shard.local().map(replica -> replica.role().equals("leader")).orElse(false);
  }
}
