package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.health.DateReport;
import dev.kvorum.kvnode.meta.NodeHealth;
import dev.kvorum.kvnode.shard.machine.DateJumps;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Nodes of two versions ping each other during an upgrade, so these bytes must not change. */
class PingReplyTest {

  private static final byte[] PRESSURE = {1, 9};

  @Test
  void aReplyWithoutARunningTimeHasTheEarlierBytes() {
    assertEquals("0109", hexOfReplyWith(0));
  }

  @Test
  void theRunningTimeComesFirstInFormat4() {
    assertEquals("04" + "5802000000000000" + "02000000" + "0109", hexOfReplyWith(600));
  }

  @Test
  void aReplyWithAllPartsIsReadBack() {
    var health = Optional.of(NodeHealth.SOUND);
    var date = Optional.of(new DateReport(5, OptionalLong.of(6), DateJumps.NONE));

    PingReply read = PingReply.decode(new PingReply(PRESSURE, health, date, 600).encode());

    assertArrayEquals(PRESSURE, read.pressure());
    assertEquals(health, read.health());
    assertEquals(date, read.date());
    assertEquals(600, read.runningSeconds());
  }

  private static String hexOfReplyWith(long runningSeconds) {
    var reply = new PingReply(PRESSURE, Optional.empty(), Optional.empty(), runningSeconds);
    return HexFormat.of().formatHex(reply.encode());
  }
}
