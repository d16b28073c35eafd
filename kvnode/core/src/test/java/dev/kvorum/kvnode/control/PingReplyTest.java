package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.DateReport;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Nodes of two versions ping each other during an upgrade, so these bytes must not change. */
class PingReplyTest {

  private static final byte[] PRESSURE = {1, 9};
  private static final String DATED =
      "03" + "0500000000000000" + "010600000000000000" + "00000000" + "02000000" + "0109";

  private static final DateReport DATE = new DateReport(5, OptionalLong.of(6), DateJumps.NONE);

  @Test
  void theDateComesBeforeThePressureInFormat3() {
    assertEquals(DATED, hexOfReplyWith(0));
  }

  @Test
  void theRunningTimeComesFirstInFormat4() {
    assertEquals("04" + "5802000000000000" + "1c000000" + DATED, hexOfReplyWith(600));
  }

  @Test
  void aReplyWithAllPartsIsReadBack() {
    var health = Optional.of(NodeHealth.SOUND);

    PingReply read = PingReply.decode(new PingReply(PRESSURE, health, DATE, 600).encode());

    assertArrayEquals(PRESSURE, read.pressure());
    assertEquals(health, read.health());
    assertEquals(DATE, read.date());
    assertEquals(600, read.runningSeconds());
  }

  private static String hexOfReplyWith(long runningSeconds) {
    var reply = new PingReply(PRESSURE, Optional.empty(), DATE, runningSeconds);
    return HexFormat.of().formatHex(reply.encode());
  }
}
