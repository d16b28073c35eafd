package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.health.DateReport;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeHealth;
import dev.kvorum.kvnode.shard.machine.WireBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The answer to a ping. Without health it is the node's pressure report. With it, from feature
 * level 4 on: u8 format 2, u32 length of that report, the report, and the health as JSON. If the
 * ping has asked for the date, u8 format 3 and the {@link DateReport} come before all that. From
 * level 7 on, u8 format 4 and the u64 running time come first.
 *
 * @param runningSeconds the running time that the node shows to the one that asks, or 0
 */
record PingReply(
    byte[] pressure, Optional<NodeHealth> health, Optional<DateReport> date, long runningSeconds) {
  private static final byte WITH_HEALTH = 2;
  private static final byte WITH_DATE = 3;
  private static final byte WITH_RUNNING_TIME = 4;

  byte[] encode() {
    byte[] rest = encodeWithoutRunningTime();
    return runningSeconds == 0
        ? rest
        : new WireBuffer().u8(WITH_RUNNING_TIME).u64(runningSeconds).bytes(rest).done();
  }

  private byte[] encodeWithoutRunningTime() {
    byte[] rest = encodeWithoutDate();
    return date.map(report -> report.encode(new WireBuffer().u8(WITH_DATE)).bytes(rest).done())
        .orElse(rest);
  }

  private byte[] encodeWithoutDate() {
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
    if (bytes.length == 0 || bytes[0] != WITH_DATE) {
      return decode(bytes, Optional.empty(), runningSeconds);
    }
    ByteBuffer in = WireBuffer.in(bytes).position(1);
    DateReport date = DateReport.decode(in);
    return decode(WireBuffer.bytes(in), Optional.of(date), runningSeconds);
  }

  private static PingReply decode(byte[] bytes, Optional<DateReport> date, long runningSeconds) {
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
