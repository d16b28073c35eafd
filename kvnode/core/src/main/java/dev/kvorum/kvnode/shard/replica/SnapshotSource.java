package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of a snapshot that is being sent. */
interface SnapshotSource extends Closeable {
  long size() throws IOException;

  /** The bytes at an offset; none if the source can't go back there. */
  byte[] read(long offset, int length) throws IOException;

  record OfFile(DiskFile file) implements SnapshotSource {
    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public byte[] read(long offset, int length) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      file.read(bytes, offset);
      return bytes.array();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
