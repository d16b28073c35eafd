package dev.kvorum.kvnode.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file. Reads may come from any thread; writes and forces from one at a time. */
public interface DiskFile extends Closeable {

  /**
   * Writes all buffers, in order, at a position in bytes. Returns when everything is written to the
   * file system.
   */
  void write(ByteBuffer[] buffers, long position) throws IOException;

  /** Reads until the buffer is full or the file ends; returns the number of bytes. */
  int read(ByteBuffer into, long position) throws IOException;

  /** Makes all writes durable (fdatasync). After a failure the content of the file is undefined. */
  void force() throws IOException;

  long size() throws IOException;

  /** Truncates the file, or extends it with zeros and allocates their space. */
  void resize(long size) throws IOException;
}
