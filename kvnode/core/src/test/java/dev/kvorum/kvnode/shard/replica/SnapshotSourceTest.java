package dev.kvorum.kvnode.shard.replica;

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
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SnapshotSourceTest {
  @ParameterizedTest
  @EnumSource
  void hasTheBytesOfTheFileAlsoWhenChunksAreRepeatedOrSkipped(
      EngineUnderTest kind, @TempDir Path folder) throws IOException {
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
      View view = engine.view();
      SnapshotWriter.write(disk.create("file"), mark, view, () -> {});
      byte[] file = disk.bytes("file");
      try (var stream = new SnapshotStream(mark, view)) {
        stream.measure(() -> {});
        assertEquals(file.length, stream.size());
        for (int chunk : new int[] {0, 0, 1, 2, 2, 3, 4, 0, 5, 6, 7, 8, 9, 10, 10}) {
          int from = chunk * 100_000;
          int to = Math.min(file.length, from + 100_000);
          assertArrayEquals(Arrays.copyOfRange(file, from, to), stream.read(from, to - from));
        }
        assertEquals(0, stream.read(100_000, 100_000).length);
      }
    }
  }
}
