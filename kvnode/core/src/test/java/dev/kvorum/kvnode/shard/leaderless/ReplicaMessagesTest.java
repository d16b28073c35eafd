package dev.kvorum.kvnode.shard.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Formats between nodes. None may change. */
class ReplicaMessagesTest {

  private static final String SHARD_AND_EPOCH = "0100000000000000" + "0200000000000000";
  private static final String TIME = "0900000000000000";
  private static final String DELETION = "0500000000000000" + "00";

  @Test
  void requestsForVersions() {
    UnaryOperator<byte[]> again = bytes -> ReplicaRequest.decode(bytes).encode();
    byte[] key = {'k'};

    assertBytes(
        "a0" + SHARD_AND_EPOCH + "010000006b",
        new ReplicaRequest.GetVersions(1, 2, 3, List.of(key)).encode(),
        again);
    assertBytes(
        "a7" + SHARD_AND_EPOCH + "03000000" + "02000000" + "010000006b".repeat(2),
        new ReplicaRequest.GetVersions(1, 2, 3, List.of(key, key)).encode(),
        again);
  }

  @Test
  void repliesWithVersions() {
    UnaryOperator<byte[]> again = bytes -> ReplicaReply.decode(bytes).encode();
    var deletion = new RegisterValue(5, Optional.empty());

    assertBytes(
        "01" + TIME + DELETION, new ReplicaReply.Found(9, List.of(deletion)).encode(), again);
    assertBytes(
        "0c" + TIME + "02000000" + DELETION.repeat(2),
        new ReplicaReply.Found(9, List.of(deletion, deletion)).encode(),
        again);
  }

  private static void assertBytes(String hex, byte[] encoded, UnaryOperator<byte[]> again) {
    assertEquals(hex, HexFormat.of().formatHex(encoded));
    assertEquals(hex, HexFormat.of().formatHex(again.apply(encoded)));
  }
}
