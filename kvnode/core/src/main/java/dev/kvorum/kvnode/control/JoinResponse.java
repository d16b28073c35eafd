package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The answer to a node that asks to join. As bytes: u8 kind, then the map in JSON, or the reason in
 * UTF-8.
 */
sealed interface JoinResponse {

  /**
   * @param map with the newcomer in it
   */
  record Joined(ClusterState map) implements JoinResponse {}

  /** The node may ask again, here or elsewhere. */
  record Refused(String why) implements JoinResponse {}

  int JOINED = 0;
  int REFUSED = 1;

  default byte[] encode() {
    return switch (this) {
      case Joined(ClusterState map) -> bytes(JOINED, MetaJson.encode(map));
      case Refused(String why) -> bytes(REFUSED, why.getBytes(StandardCharsets.UTF_8));
    };
  }

  private static byte[] bytes(int kind, byte[] content) {
    return ByteBuffer.allocate(1 + content.length).put((byte) kind).put(content).array();
  }

  /** An answer of another version that this one doesn't understand counts as a refusal. */
  static JoinResponse decode(byte[] bytes) {
    if (bytes.length == 0) {
      return new Refused("an empty answer");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int kind = in.get();
    byte[] content = new byte[in.remaining()];
    in.get(content);
    try {
      return switch (kind) {
        case JOINED -> new Joined(MetaJson.decode(content, ClusterState.class));
        case REFUSED -> new Refused(new String(content, StandardCharsets.UTF_8));
        default -> new Refused("an answer of kind " + kind + ", of a newer version");
      };
    } catch (IllegalArgumentException e) {
      return new Refused("a map that this version can't read: " + e.getMessage());
    }
  }
}
