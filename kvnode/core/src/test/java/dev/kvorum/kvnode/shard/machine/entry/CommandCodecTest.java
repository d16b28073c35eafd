package dev.kvorum.kvnode.shard.machine.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class CommandCodecTest {

  @Test
  void theRemovalOfExpiredKeysIsTheseBytes() {
    String bytes = HexFormat.of().formatHex(CommandCodec.cleanUp(500));
    assertEquals("01" + "00".repeat(8) + "09" + "00".repeat(12) + "f4010000", bytes);
  }

  @Test
  void theRemovalsOfOldLogsAreStillRead() {
    String plain = "01" + "00".repeat(8) + "05" + "00".repeat(12) + "f4010000";

    assertEquals(
        new LogCommand.Expire(500, false, 0),
        CommandCodec.decodeStamped(HexFormat.of().parseHex(plain)));
    assertEquals(
        new LogCommand.Expire(500, false, 7),
        CommandCodec.decodeStamped(HexFormat.of().parseHex(plain + "0700000000000000")));
  }
}
