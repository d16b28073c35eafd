package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealDiskTest extends DiskContract {

  @TempDir Path folder;

  @Override
  Disk disk() {
    return new RealDisk(folder);
  }

  @Test
  void anInterruptedReaderClosesTheFileForNobodyElse() throws IOException {
    try (DiskFile file = disk().create("a")) {
      file.write(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {1})}, 0);
      Thread.currentThread().interrupt();
      assertThrows(ClosedByInterruptException.class, () -> file.read(ByteBuffer.allocate(1), 0));
      assertTrue(Thread.interrupted());
      assertEquals(1, file.read(ByteBuffer.allocate(1), 0));
      file.write(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {2})}, 1);
      file.force();
    }
  }

  @Test
  void aLargeFileLosesItsNameAtOnceAndItsSpaceInSteps() throws IOException {
    try (DiskFile file = disk().create("a")) {
      file.write(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {1})}, 100 << 20);
    }
    Queue<Runnable> steps = new ArrayDeque<>();
    try (FileChannel observer = FileChannel.open(folder.resolve("a"))) {
      disk().deleteInSteps("a", steps::add);
      assertFalse(Files.exists(folder.resolve("a")));

      List<Long> mebibytes = new ArrayList<>();
      while (!steps.isEmpty()) {
        mebibytes.add(observer.size() >> 20);
        steps.remove().run();
      }
      assertEquals(List.of(100L, 68L, 36L, 4L), mebibytes);
    }
  }
}
