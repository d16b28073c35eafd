package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Empty;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Founded;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Member;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Unusable;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Decides from the answers at all addresses whether a node with an empty disk forms a cluster,
 * becomes part of one, or waits, and for what. Pure.
 */
final class BootstrapRules {

  private final long self;
  private final String host;
  private final BootstrapPlan plan;

  BootstrapRules(long self, String host, BootstrapPlan plan) {
    this.self = self;
    this.host = host;
    this.plan = plan;
  }

  /**
   * @param seen the answer at each address of the plan, in its order
   * @param leads whether this node took itself for the first already before it asked
   * @param cluster the id for a cluster that is formed now
   */
  BootstrapDecision decide(Map<PeerAddress, BootstrapPeer> seen, boolean leads, UUID cluster) {
    Map<UUID, PeerAddress> clusters = clusters(seen);
    if (clusters.size() > 1) {
      return new BootstrapDecision.Wait(
          "there is more than one cluster of these addresses (%s): decide which one is to go on, and empty the disks of the other"
              .formatted(places(clusters)));
    }
    if (clusters.size() == 1) {
      return takePart(seen, clusters.keySet().iterator().next());
    }
    List<String> obstacles = obstacles(seen);
    if (!obstacles.isEmpty()) {
      return new BootstrapDecision.Wait(String.join("; ", obstacles));
    }
    List<Long> ids = seen.values().stream().map(BootstrapRules::id).toList();
    if (ids.getFirst() != self) {
      return new BootstrapDecision.Wait("waits for " + plan.first() + " to form the cluster");
    }
    List<String> strays = strays(seen);
    return leads && strays.isEmpty()
        ? new BootstrapDecision.Form(plan.record(cluster, ids))
        : new BootstrapDecision.Wait(
            strays.isEmpty() ? "asks all of them once more" : String.join("; ", strays));
  }

  /** The reasons to wait for nodes that don't see this one at the first address yet. */
  private List<String> strays(Map<PeerAddress, BootstrapPeer> seen) {
    List<String> strays = new ArrayList<>();
    seen.forEach(
        (place, bootstrapPeer) -> {
          if (bootstrapPeer instanceof BootstrapPeer.Answered(Empty empty)
              && empty.node() != self
              && !empty.followsYou()) {
            strays.add("waits for %s to find this node at %s".formatted(place, plan.first()));
          }
        });
    return strays;
  }

  /** The clusters that were formed of these addresses, each with one address where it was seen. */
  private Map<UUID, PeerAddress> clusters(Map<PeerAddress, BootstrapPeer> seen) {
    Map<UUID, PeerAddress> clusters = new TreeMap<>();
    seen.forEach(
        (place, bootstrapPeer) -> {
          if (bootstrapPeer instanceof BootstrapPeer.Answered(Founded founded)) {
            clusters.putIfAbsent(founded.record().clusterId(), place);
          } else if (bootstrapPeer instanceof BootstrapPeer.Answered(Member member)
              && isOurs(member)) {
            clusters.putIfAbsent(member.cluster(), place);
          }
        });
    return clusters;
  }

  /** Otherwise one wrong address would make new machines part of somebody else's cluster. */
  private boolean isOurs(Member member) {
    return member.told().equals(plan.nodes()) || member.founders().equals(plan.nodes());
  }

  private static String places(Map<UUID, PeerAddress> clusters) {
    List<String> places = new ArrayList<>();
    clusters.forEach((cluster, place) -> places.add(cluster + " at " + place));
    return String.join(", ", places);
  }

  /**
   * A node that the record names must get the record, and not join as a new node: it may be a
   * voter, whose log has to begin with the cluster's. So if the cluster knows this node's id, and
   * no node that answers has a record, it waits for the silent ones.
   */
  private BootstrapDecision takePart(Map<PeerAddress, BootstrapPeer> seen, UUID cluster) {
    Optional<BootstrapRecord> record =
        seen.values().stream()
            .flatMap(
                bootstrapPeer ->
                    bootstrapPeer instanceof BootstrapPeer.Answered(Founded founded)
                        ? Optional.of(founded.record()).stream()
                        : Optional.<BootstrapRecord>empty().stream())
            .findFirst();
    if (record.isPresent()) {
      return new BootstrapDecision.Adopt(record.get());
    }
    List<Member> members = members(seen);
    boolean mayBeFounder =
        members.stream().anyMatch(Member::knowsYou)
            && members.stream().allMatch(member -> member.founders().isEmpty());
    List<String> silent = new ArrayList<>();
    seen.forEach((place, bootstrapPeer) -> silence(place, bootstrapPeer).ifPresent(silent::add));
    return mayBeFounder && !silent.isEmpty()
        ? new BootstrapDecision.Wait(
            "cluster %s knows this node, which may be one that formed it: it needs the record. It %s"
                .formatted(cluster, String.join("; ", silent)))
        : new BootstrapDecision.Join(cluster);
  }

  private static List<Member> members(Map<PeerAddress, BootstrapPeer> seen) {
    List<Member> members = new ArrayList<>();
    for (BootstrapPeer bootstrapPeer : seen.values()) {
      if (bootstrapPeer instanceof BootstrapPeer.Answered(Member member)) {
        members.add(member);
      }
    }
    return members;
  }

  private static Optional<String> silence(PeerAddress place, BootstrapPeer bootstrapPeer) {
    return bootstrapPeer instanceof BootstrapPeer.Silent(String because)
        ? Optional.of("waits for %s, which doesn't answer (%s)".formatted(place, because))
        : Optional.empty();
  }

  /** The reasons why no cluster can be formed now. */
  private List<String> obstacles(Map<PeerAddress, BootstrapPeer> seen) {
    List<String> obstacles = new ArrayList<>();
    Map<Long, PeerAddress> places = new HashMap<>();
    seen.forEach(
        (place, bootstrapPeer) -> {
          obstacle(place, bootstrapPeer).ifPresent(obstacles::add);
          if (bootstrapPeer instanceof BootstrapPeer.Answered(BootstrapStatus status)) {
            Optional.ofNullable(places.putIfAbsent(status.node(), place))
                .ifPresent(other -> obstacles.add(twice(status.node(), other, place)));
          }
        });
    if (!places.containsKey(self)) {
      obstacles.add(
          "none of the addresses that answer is this node, which listens on " + host + " (--host)");
    }
    return obstacles;
  }

  private static String twice(long node, PeerAddress one, PeerAddress other) {
    return "%s and %s are the same node, %s: one machine is named twice, or its data directory was copied"
        .formatted(one, other, PeerIdentity.name(node));
  }

  private Optional<String> obstacle(PeerAddress place, BootstrapPeer bootstrapPeer) {
    return switch (bootstrapPeer) {
      case BootstrapPeer.Silent _ -> silence(place, bootstrapPeer);
      case BootstrapPeer.StatusUnknown(String who) ->
          Optional.of(
              "waits for %s, which answers as %s, and doesn't report its status: it is slow, or of an older release"
                  .formatted(place, who));
      case BootstrapPeer.Answered(Empty empty) -> obstacle(place, empty);
      case BootstrapPeer.Answered(Unusable unusable) ->
          Optional.of("%s can't take part: %s".formatted(place, unusable.because()));
      case BootstrapPeer.Answered(Member member) ->
          Optional.of(
              "%s is a node of cluster %s, which was formed otherwise: take it out of --form, or start this node with --join to add it to that cluster"
                  .formatted(place, member.cluster()));
      case BootstrapPeer.Answered(Founded _) -> Optional.empty(); // takePart has handled it
    };
  }

  private Optional<String> obstacle(PeerAddress place, Empty empty) {
    if (empty.told().isEmpty()) {
      return Optional.of(place + " was not told to form a cluster: start it with --form, too");
    }
    if (!empty.told().getFirst().equals(plan)) {
      return Optional.of(
          "%s was told %s, and this node %s: give all of them the same"
              .formatted(place, empty.told().getFirst(), plan));
    }
    return Optional.empty();
  }

  private static long id(BootstrapPeer bootstrapPeer) {
    return ((BootstrapPeer.Answered) bootstrapPeer).status().node();
  }
}
