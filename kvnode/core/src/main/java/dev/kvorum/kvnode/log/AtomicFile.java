package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A small text file that is read and replaced as a whole. */
public record AtomicFile(Disk disk, String name) {

  /** Empty if there is no such file. */
  public Optional<String> read() throws IOException {
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(bytes, 0);
      return Optional.of(new String(bytes.array(), StandardCharsets.UTF_8));
    }
  }

  /** Durable when it returns; after a crash the file is the old or the new one. */
  public void replace(String text) throws IOException {
    String next = name + ".next";
    write(disk, next, text);
    disk.rename(next, name);
    disk.forceDirectory("");
  }

  /** Writes and forces a file in place. */
  static void write(Disk disk, String path, String text) throws IOException {
    try (DiskFile file = disk.create(path)) {
      file.write(new ByteBuffer[] {ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))}, 0);
      file.force();
    }
  }
}
