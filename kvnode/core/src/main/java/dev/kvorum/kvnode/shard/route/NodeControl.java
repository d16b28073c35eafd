package dev.kvorum.kvnode.shard.route;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The status of a node, and what an operator may tell it to do. */
public interface NodeControl {

  NodeStatus status();

  /** Costs less than {@link #status}: clients ask for it every second. */
  Routes routes(String keyspace);

  boolean isOnKubernetes();

  TransactionStats transactions();

  /**
   * Transfers leadership of a shard to its replica on a node, or to another voter that is caught
   * up. Returns when the transfer has begun.
   */
  Transfer transferLeadership(long shard, Optional<Long> toNode);

  /**
   * Whether every shard with a replica here keeps a caught-up majority if this node stops, as fresh
   * rounds of heartbeats show.
   */
  SafeToStop safeToStop();

  sealed interface Transfer {
    record Begun(long toNode) implements Transfer {}

    /**
     * @param why as text, with what would be allowed
     */
    record Refused(String why) implements Transfer {}
  }

  /**
   * @param reasons why not, one for each shard; empty when it is safe
   */
  record SafeToStop(boolean safe, List<String> reasons) {}

  /**
   * @param clusterId empty before a cluster has been formed
   * @param defaultTtlMillis 0 if the keyspace has none
   * @param shards of the keyspace; none if this node knows no such keyspace that serves
   */
  record Routes(
      String clusterId,
      long nodeId,
      Phase phase,
      boolean isLeaderless,
      long defaultTtlMillis,
      List<ShardRoute> shards) {}

  /**
   * @param term of the Raft replica here; without one the leader isn't known either
   */
  record ShardRoute(
      long id, long hashFrom, long hashTo, Optional<Long> leaderNode, Optional<Long> term) {}

  /** Where a node is in its life. */
  enum Phase {
    /** Its disk has an identity, but belongs to no cluster yet. */
    WAITING_TO_JOIN,
    STARTING,
    /** It serves, but doesn't report ready until its JVM has compiled the request path. */
    WARMING_UP,
    READY,
    /** Its disk hangs, or its log is damaged. It passes requests on to the other nodes. */
    UNHEALTHY,
    DRAINING
  }

  /**
   * @param clusterId empty before a cluster has been formed
   * @param nodeId unsigned
   * @param phase between its start and its end
   * @param detail what it waits for, as text; empty when ready
   * @param nodes of the cluster, by this node's map
   * @param shards of the cluster, by this node's map
   */
  record NodeStatus(
      Optional<String> clusterId,
      long nodeId,
      String name,
      Phase phase,
      String detail,
      String version,
      List<Node> nodes,
      List<ShardStatus> shards,
      Storage storage) {}

  /**
   * @param reachable whether this node has a connection to it
   */
  record Node(long id, int ordinal, String address, boolean reachable) {}

  /**
   * @param keyspace empty for meta
   * @param hashFrom inclusive, unsigned 32 bit
   * @param hashTo exclusive, up to 2^32
   * @param leaderNode empty while unknown
   * @param local the replica here, if there is one
   * @param lagByNode how many entries the replica on each responsive node lacks, as the leader
   *     knows; empty on other nodes
   * @param spareVoters how many voters may fail before no caught-up majority is left, as the leader
   *     knows; empty on other nodes, and where there is only one voter. Of a leaderless shard each
   *     node counts the voters that it reaches; an only voter that it doesn't reach makes -1
   */
  record ShardStatus(
      long id,
      String keyspace,
      long hashFrom,
      long hashTo,
      long epoch,
      Optional<Long> leaderNode,
      List<Long> nodes,
      Optional<ReplicaStatus> local,
      Map<Long, Long> lagByNode,
      OptionalInt spareVoters,
      boolean isLeaderless) {}

  /**
   * @param quiet whether the shard is quiescent: all replicas have all entries, and send no
   *     heartbeats
   * @param expiredKeys how many this process has removed here, as their TTL was over
   * @param expiryLagMillis how long the first key that may have expired has waited for its removal
   * @param historyMillis the age of the oldest change in its history; 0 if there is none
   * @param sweep of a replica of a leaderless shard
   */
  record ReplicaStatus(
      long replica,
      String role,
      long term,
      long commit,
      long applied,
      long last,
      long logBytes,
      long engineBytes,
      int queued,
      boolean quiet,
      long expiredKeys,
      long expiryLagMillis,
      long historyMillis,
      Optional<Sweep> sweep) {}

  /**
   * How far a leaderless replica has compared its keys with those of the shard's other replicas.
   *
   * @param isCurrent whether it has all writes of the nodes that it reaches, as far as it knows
   * @param ageMillis since it has reached all of them; empty if this process never has
   * @param deletions that it keeps, until all replicas have them
   */
  record Sweep(boolean isCurrent, OptionalLong ageMillis, long deletions) {}

  /**
   * @param freeBytes may still be written
   * @param sizeBytes of the file system that has the data
   * @param empty whether the disk has no data of a cluster, so that the node may form or join one
   * @param writable false while the disk is so full that the node accepts only deletions
   */
  record Storage(
      String engine,
      String sync,
      long walBytes,
      long freeBytes,
      long sizeBytes,
      boolean empty,
      boolean writable) {}
}
