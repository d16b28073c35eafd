package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The cluster that a node is configured to form with others. All of them must have the same plan.
 *
 * @param nodes their addresses; the first node writes the record
 * @param shards of the keyspace {@code default}
 * @param replicationFactor replicas of each shard; odd
 */
public record BootstrapPlan(
    List<PeerAddress> nodes, int shards, EngineKind engine, int replicationFactor) {

  public BootstrapPlan {
    nodes = List.copyOf(nodes);
  }

  PeerAddress first() {
    return nodes.getFirst();
  }

  /**
   * @param ids of the nodes, in the order of their addresses
   */
  BootstrapRecord record(UUID cluster, List<Long> ids) {
    List<BootstrapRecord.Member> members = new ArrayList<>();
    for (int ordinal = 0; ordinal < nodes.size(); ordinal++) {
      members.add(
          new BootstrapRecord.Member(ordinal, ids.get(ordinal), nodes.get(ordinal).toString()));
    }
    return new BootstrapRecord(
        BootstrapRecord.FORMAT, cluster, members, shards, replicationFactor, engine);
  }

  /** As on a command line. */
  @Override
  public String toString() {
    return "--form=%s with %d shards, engine %s and replication factor %d"
        .formatted(text(nodes), shards, engine.name().toLowerCase(Locale.ROOT), replicationFactor);
  }

  static String text(List<PeerAddress> nodes) {
    return nodes.stream().map(PeerAddress::toString).collect(Collectors.joining(","));
  }
}
