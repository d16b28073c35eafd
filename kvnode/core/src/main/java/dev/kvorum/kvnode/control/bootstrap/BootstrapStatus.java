package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The answer of a node to one that wants to form a cluster. As bytes: u8 kind, then the record in
 * JSON.
 */
public sealed interface BootstrapStatus {

  long node();

  /**
   * Its disk has nothing of any cluster.
   *
   * @param told its plan; none where it was not told to form a cluster
   * @param followsYou whether it sees the asking node at the first address, and writes no record
   */
  record Empty(long node, List<BootstrapPlan> told, boolean followsYou)
      implements BootstrapStatus {}

  /** Its disk has data that must not be used, or its heap is too small for the plan. */
  record Unusable(long node, String because) implements BootstrapStatus {}

  /**
   * It belongs to a cluster whose record, if it has that, doesn't name the asking node.
   *
   * @param told the addresses that it was told to form a cluster of; empty if it was not
   * @param founders the addresses in the record; empty if it has none
   * @param knowsYou whether the asking node's id is one of the cluster
   */
  record Member(
      long node, UUID cluster, List<PeerAddress> told, List<PeerAddress> founders, boolean knowsYou)
      implements BootstrapStatus {}

  /** It has the record of a cluster, which names the asking node. */
  record Founded(long node, BootstrapRecord record) implements BootstrapStatus {}

  int EMPTY = 0;
  int UNUSABLE = 1;
  int MEMBER = 2;
  int FOUNDED = 3;

  default byte[] encode() {
    byte[] json = MetaJson.encode(this);
    int kind =
        switch (this) {
          case Empty _ -> EMPTY;
          case Unusable _ -> UNUSABLE;
          case Member _ -> MEMBER;
          case Founded _ -> FOUNDED;
        };
    return ByteBuffer.allocate(1 + json.length).put((byte) kind).put(json).array();
  }

  /** Empty for an answer of another release that this one doesn't understand. */
  static Optional<BootstrapStatus> decode(byte[] bytes) {
    if (bytes.length == 0) {
      return Optional.empty();
    }
    byte[] json = new byte[bytes.length - 1];
    ByteBuffer.wrap(bytes, 1, json.length).get(json);
    return switch (bytes[0]) {
      case EMPTY -> MetaJson.decodeIfKnown(json, Empty.class).map(status -> status);
      case UNUSABLE -> MetaJson.decodeIfKnown(json, Unusable.class).map(status -> status);
      case MEMBER -> MetaJson.decodeIfKnown(json, Member.class).map(status -> status);
      case FOUNDED -> MetaJson.decodeIfKnown(json, Founded.class).map(status -> status);
      default -> Optional.empty();
    };
  }
}
