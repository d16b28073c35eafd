package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Requests between nodes that concern the cluster itself. As bytes, little-endian: u8 kind, then
 * the fields of the kind. No kind is the first byte of a request that carries a client's work.
 */
sealed interface ClusterRequest {

  /**
   * Asks a node for its {@link NodeReport}. The answer is in JSON.
   *
   * @param backNanos the time since the last such request
   */
  record GetNodeReport(long backNanos) implements ClusterRequest {}

  /**
   * Asks the leader of a shard to transfer its leadership to a replica. The answer is empty, and
   * comes before the transfer.
   */
  record TransferLeadership(long shard, long toReplica) implements ClusterRequest {}

  /**
   * Asks the operation coordinator for its view of the cluster. The answer is an {@link
   * ObservedCluster} in JSON, or empty from any other node.
   */
  record GetClusterView() implements ClusterRequest {}

  /** Asks for a map that is newer than a version. The answer is that map in JSON, or empty. */
  record GetClusterMap(long knownVersion) implements ClusterRequest {}

  /**
   * Asks any member to let a node join. A member that doesn't lead meta forwards it to the leader.
   * The answer is a {@link JoinResponse}.
   */
  record Join(NodeJoined newcomer) implements ClusterRequest {}

  /** A {@link Join} that another member has forwarded; only the leader of meta carries it out. */
  record ForwardedJoin(NodeJoined newcomer) implements ClusterRequest {}

  /**
   * Asks for a node's part in forming a cluster. The answer is a {@link
   * dev.kvorum.kvnode.control.bootstrap.BootstrapStatus}.
   */
  record GetBootstrapStatus() implements ClusterRequest {}

  /** Asks a node to prepare for a feature level. The answer is empty, and comes when it has. */
  record PrepareLevel(int level) implements ClusterRequest {}

  /** Measures the round trip. The answer is a {@link PingReply}. */
  record Ping() implements ClusterRequest {

    /** The one field of a ping. Any value asks for the date in the answer. */
    private static final long WITH_DATE = 6;
  }

  default byte[] encode() {
    return switch (this) {
      case GetNodeReport(long backNanos) -> bytes(PeerRequestKind.NODE_REPORT, backNanos);
      case GetClusterView _ -> bytes(PeerRequestKind.CLUSTER_VIEW);
      case Ping _ -> bytes(PeerRequestKind.PING, Ping.WITH_DATE);
      case GetBootstrapStatus _ -> bytes(PeerRequestKind.BOOTSTRAP_STATUS);
      case TransferLeadership(long shard, long toReplica) ->
          bytes(PeerRequestKind.TRANSFER_LEADERSHIP, shard, toReplica);
      case GetClusterMap(long than) -> bytes(PeerRequestKind.CLUSTER_MAP, than);
      case PrepareLevel(int level) -> bytes(PeerRequestKind.PREPARE_LEVEL, level);
      case Join(NodeJoined who) -> bytes(PeerRequestKind.JOIN, who);
      case ForwardedJoin(NodeJoined who) -> bytes(PeerRequestKind.FORWARDED_JOIN, who);
    };
  }

  private static byte[] bytes(PeerRequestKind kind, long... numbers) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + numbers.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) kind.code());
    for (long number : numbers) {
      out.putLong(number);
    }
    return out.array();
  }

  private static byte[] bytes(PeerRequestKind kind, NodeJoined who) {
    byte[] json = MetaJson.encode(who);
    return ByteBuffer.allocate(1 + json.length).put((byte) kind.code()).put(json).array();
  }

  private static NodeJoined readNewcomer(ByteBuffer in) {
    byte[] json = new byte[in.remaining()];
    in.get(json);
    return MetaJson.decode(json, NodeJoined.class);
  }

  private static int knownLevel(long level) {
    if (level < FeatureLevel.FIRST || level > FeatureLevel.NEWEST) {
      throw new IllegalArgumentException("feature level " + level + ": from a newer version");
    }
    return (int) level;
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such request. */
  static ClusterRequest decode(byte[] payload) {
    ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    try {
      return switch (PeerRequestKind.of(in.get())) {
        case NODE_REPORT -> new GetNodeReport(in.getLong());
        case CLUSTER_VIEW -> new GetClusterView();
        case PING -> new Ping();
        case BOOTSTRAP_STATUS -> new GetBootstrapStatus();
        case TRANSFER_LEADERSHIP -> new TransferLeadership(in.getLong(), in.getLong());
        case CLUSTER_MAP -> new GetClusterMap(in.getLong());
        case PREPARE_LEVEL -> new PrepareLevel(knownLevel(in.getLong()));
        case JOIN -> new Join(readNewcomer(in));
        case FORWARDED_JOIN -> new ForwardedJoin(readNewcomer(in));
        default -> throw new IllegalArgumentException("no cluster request");
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a cluster request of " + payload.length + " bytes", e);
    }
  }
}
