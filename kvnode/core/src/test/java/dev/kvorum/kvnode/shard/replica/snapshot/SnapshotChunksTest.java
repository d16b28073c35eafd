package dev.kvorum.kvnode.shard.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.shard.machine.OpenEngines;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SnapshotChunksTest {
  @ParameterizedTest
  @EnumSource
  void chunksOfAnySizeHaveTheBytesOfTheFile(EngineUnderTest kind, @TempDir Path folder)
      throws IOException {
    var mark = new SnapshotMark(new LogPosition(5, 1), Membership.of(7L));
    try (var engines = new OpenEngines(folder)) {
      Engine engine = engines.open(kind);
      var batch = new Batch(5);
      var random = new Random(1);
      for (int i = 0; i < 40; i++) {
        byte[] value = new byte[i == 20 ? 300_000 : 20_000];
        random.nextBytes(value);
        batch.put(new byte[] {'k', (byte) i}, value);
      }
      engine.apply(batch);
      var disk = new SimDisk(1);
      try (View view = engine.view()) {
        SnapshotWriter.write(disk.create("file"), mark, view, () -> {});
      }
      byte[] file = disk.bytes("file");
      for (int chunkBytes : new int[] {1_000, 100_000, file.length - 1, file.length, 2 << 20}) {
        try (var stream = new SnapshotStream(mark, engine.view(), chunkBytes)) {
          assertEquals(file.length, stream.measure(_ -> true).orElseThrow());
          assertArrayEquals(file, joined(stream));
        }
      }
    }
  }

  private static byte[] joined(SnapshotStream stream) {
    var bytes = new ByteArrayOutputStream();
    for (int count = 1; ; count = 1 + count % 4) {
      for (SnapshotStream.Chunk chunk : stream.next(count)) {
        assertEquals(bytes.size(), chunk.offset());
        bytes.writeBytes(chunk.bytes());
        if (chunk.isLast()) {
          return bytes.toByteArray();
        }
      }
    }
  }
}
