package dev.kvorum.kvnode.engine.leveldb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.util.Slice;

/**
 * A file that LevelDB writes. Closing it makes its content durable, and the first force makes its
 * name durable. LevelDB itself doesn't sync a log before it begins the next one, and deletes files
 * as soon as others replace them.
 */
final class SyncedFile implements WritableFile {

  private final Path path;
  private final FileChannel channel;
  private final Runnable afterForce;
  private boolean named;

  private SyncedFile(Path path, FileChannel channel, Runnable afterForce) {
    this.afterForce = afterForce;
    this.path = path;
    this.channel = channel;
  }

  static SyncedFile create(Path path, Runnable afterForce) throws IOException {
    return new SyncedFile(
        path,
        FileChannel.open(
            path,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE),
        afterForce);
  }

  static SyncedFile append(Path path, Runnable afterForce) throws IOException {
    return new SyncedFile(
        path,
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
        afterForce);
  }

  @Override
  public void append(Slice data) throws IOException {
    ByteBuffer bytes = data.toByteBuffer();
    try {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw refused(e);
    }
  }

  @Override
  public void force() throws IOException {
    try {
      channel.force(false);
      afterForce.run();
      if (!named) {
        SyncedFiles.forceDirectoryOf(path);
        named = true;
      }
    } catch (IOException e) {
      throw refused(e);
    }
  }

  @Override
  public void close() throws IOException {
    if (channel.isOpen()) {
      try (channel) {
        force();
      }
    }
  }

  /**
   * Wraps the error in a class that LevelDB never throws for damage. The text can't tell them
   * apart, because it depends on the locale.
   */
  private FileSystemException refused(IOException e) {
    var refusal = new FileSystemException(path.toString(), null, e.getMessage());
    refusal.initCause(e);
    return refusal;
  }
}
