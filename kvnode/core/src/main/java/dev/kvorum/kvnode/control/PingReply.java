package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeHealth;
import dev.kvorum.kvnode.shard.machine.WireBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The answer to a ping. Without health it is the node's pressure report. With it, from feature
 * level 4 on: u8 format 2, u32 length of that report, the report, and the health as JSON.
 */
record PingReply(byte[] pressure, Optional<NodeHealth> health) {
  private static final byte WITH_HEALTH = 2;

  byte[] encode() {
    return health
        .map(MetaJson::encode)
        .map(
            json ->
                ByteBuffer.allocate(1 + Integer.BYTES + pressure.length + json.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(WITH_HEALTH)
                    .putInt(pressure.length)
                    .put(pressure)
                    .put(json)
                    .array())
        .orElse(pressure);
  }

  static PingReply decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != WITH_HEALTH) {
      return new PingReply(bytes, Optional.empty());
    }
    int begin = 1 + Integer.BYTES;
    int end = begin + WireBuffer.in(bytes).getInt(1);
    return new PingReply(
        Arrays.copyOfRange(bytes, begin, end),
        MetaJson.decodeIfKnown(Arrays.copyOfRange(bytes, end, bytes.length), NodeHealth.class));
  }
}
