package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.route.CodecSamples.child;
import static dev.kvorum.kvnode.shard.route.CodecSamples.kinds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.DedupeRecord;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.CodecSamples.Kind;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * The bytes that other nodes, other versions and old disks have are read and written as before, and
 * invalid bytes are refused.
 */
class CodecTest {

  @Test
  void everyFormatIsAsItWas() {
    for (Kind kind : kinds()) {
      GoldenFiles.SHARD.check(kind.name() + ".hex", framed(kind.samples()));
    }
  }

  @Test
  void bytesOfAnotherBuildAreReadAndWrittenTheSame() {
    for (Kind kind : kinds()) {
      for (byte[] sample : unframed(GoldenFiles.SHARD.bytes(kind.name() + ".hex"))) {
        assertArrayEquals(sample, kind.reread().apply(sample), kind.name());
      }
    }
  }

  @Test
  void theDeletionOfARangeIsAsItWas() {
    byte[] command = new DeleteKeys(HashRange.ALL, KeyRange.prefix(bytes("a/")), 77, 2048).encode();
    GoldenFiles.SHARD.check("delete-keys-command.hex", command);
    assertArrayEquals(command, ((DeleteKeys) CommandCodec.decodeStamped(command)).encode());
  }

  @Test
  void aNewerVersionIsRefusedByName() {
    for (Kind kind : kinds()) {
      byte[] newer = kind.samples().getFirst().clone();
      newer[0] = 3;
      var refused =
          assertThrows(
              IllegalArgumentException.class, () -> kind.reread().apply(newer), kind.name());
      assertTrue(
          refused.getMessage().contains("format 3: from a newer version"), refused.getMessage());
    }
  }

  @Test
  void everyTruncationIsRefusedOrIsAShorterValue() {
    for (Kind kind : kinds()) {
      for (byte[] sample : kind.samples()) {
        for (int length = 0; length < sample.length; length++) {
          understoodOrRefused(kind, Arrays.copyOf(sample, length));
        }
      }
    }
  }

  @Test
  void garbageIsRefusedWithoutAskingForMemory() {
    var random = new SplittableRandom(1);
    for (Kind kind : kinds()) {
      for (int i = 0; i < 3000; i++) {
        byte[] garbage = kind.samples().get(random.nextInt(kind.samples().size())).clone();
        for (int changes = random.nextInt(1, 5); changes > 0; changes--) {
          garbage[random.nextInt(garbage.length)] = (byte) random.nextInt();
        }
        understoodOrRefused(kind, garbage);
      }
    }
  }

  @Test
  void aLengthBeyondTheEndOfTheBytesIsRefused() {
    byte[] request =
        RequestCodec.encode(
            new ForwardedRequest.Read(1, 10, Consistency.LINEARIZABLE, bytes("key")));
    ByteBuffer.wrap(request)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(request.length - 7, Integer.MAX_VALUE);
    assertThrows(IllegalArgumentException.class, () -> RequestCodec.decode(request));
  }

  @Test
  void aCountBeyondTheEndOfTheBytesIsRefused() {
    byte[] split = ShardCommandCodec.encode(new ShardCommand.Split(7, child(9)));
    int count = 1 + 1 + 5 * Long.BYTES;
    ByteBuffer.wrap(split).order(ByteOrder.LITTLE_ENDIAN).putInt(count, Integer.MAX_VALUE);
    assertThrows(IllegalArgumentException.class, () -> ShardCommandCodec.decode(split));
  }

  @Test
  void anAnswerToAnotherKindOfRequestIsRefused() {
    byte[] found = ReplyCodec.encode(new Outcome.Found(bytes("v"), 1, OptionalLong.empty()));
    byte[] created = ReplyCodec.encode(new Outcome.Created(1));
    assertThrows(IllegalArgumentException.class, () -> ReplyCodec.writeEnd(found));
    assertThrows(IllegalArgumentException.class, () -> ReplyCodec.read(created));
    assertThrows(IllegalArgumentException.class, () -> ReplyCodec.scan(created));
  }

  @Test
  void theStampIsFilledInWithoutTouchingTheRest() {
    byte[] encoded = CommandCodec.encode(ScriptedLog.named("name", ScriptedLog.put("k", "v")));
    byte[] before = encoded.clone();
    CommandCodec.stamp(encoded, 0x1122334455667788L);
    assertEquals(0x1122334455667788L, CommandCodec.stampOf(encoded));
    assertEquals("8877665544332211", HexFormat.of().formatHex(encoded, 1, 9));
    assertArrayEquals(DedupeRecord.digestOf(before), DedupeRecord.digestOf(encoded));
  }

  private static void understoodOrRefused(Kind kind, byte[] any) {
    try {
      byte[] again = kind.reread().apply(any);
      assertArrayEquals(any, again, kind.name() + " is understood as something else");
    } catch (IllegalArgumentException e) {
      // as it should be
    }
  }

  private static byte[] framed(List<byte[]> samples) {
    var out = new ByteArrayOutputStream();
    for (byte[] sample : samples) {
      out.write(sample.length);
      out.writeBytes(sample);
    }
    return out.toByteArray();
  }

  private static List<byte[]> unframed(byte[] golden) {
    List<byte[]> samples = new ArrayList<>();
    for (int at = 0; at < golden.length; ) {
      int length = Byte.toUnsignedInt(golden[at]);
      samples.add(Arrays.copyOfRange(golden, at + 1, at + 1 + length));
      at += 1 + length;
    }
    return samples;
  }
}
