package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.DateReport;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The answer to a ping. As bytes, little-endian, it has these layers from the outside in:
 *
 * <ol>
 *   <li>u8 format 4, the u64 running time, and the u32 length of the rest. This layer is missing if
 *       the running time is 0.
 *   <li>u8 format 3, the {@link DateReport}, and the u32 length of the rest.
 *   <li>u8 format 2, the u32 length of the pressure report, that report, and the health as JSON.
 *       Without health, this layer is only the pressure report.
 * </ol>
 *
 * @param runningSeconds the running time that the node shows to the one that asks, or 0
 */
record PingReply(
    byte[] pressure, Optional<NodeHealth> health, DateReport date, long runningSeconds) {

  private static final byte WITH_HEALTH = 2;
  private static final byte WITH_DATE = 3;
  private static final byte WITH_RUNNING_TIME = 4;

  byte[] encode() {
    byte[] dated = date.encode(new WireBuffer().u8(WITH_DATE)).bytes(encodeInnermost()).done();
    return runningSeconds == 0
        ? dated
        : new WireBuffer().u8(WITH_RUNNING_TIME).u64(runningSeconds).bytes(dated).done();
  }

  private byte[] encodeInnermost() {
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
    if (bytes.length == 0 || bytes[0] != WITH_RUNNING_TIME) {
      return decode(bytes, 0);
    }
    ByteBuffer in = WireBuffer.in(bytes).position(1);
    long runningSeconds = in.getLong();
    return decode(WireBuffer.bytes(in), runningSeconds);
  }

  private static PingReply decode(byte[] bytes, long runningSeconds) {
    return WireBuffer.read(
        bytes,
        "ping reply",
        WITH_DATE,
        in -> {
          DateReport date = DateReport.decode(in);
          return decode(WireBuffer.bytes(in), date, runningSeconds);
        });
  }

  private static PingReply decode(byte[] bytes, DateReport date, long runningSeconds) {
    if (bytes.length == 0 || bytes[0] != WITH_HEALTH) {
      return new PingReply(bytes, Optional.empty(), date, runningSeconds);
    }
    int begin = 1 + Integer.BYTES;
    int end = begin + WireBuffer.in(bytes).getInt(1);
    return new PingReply(
        Arrays.copyOfRange(bytes, begin, end),
        MetaJson.decodeIfKnown(Arrays.copyOfRange(bytes, end, bytes.length), NodeHealth.class),
        date,
        runningSeconds);
  }
}
