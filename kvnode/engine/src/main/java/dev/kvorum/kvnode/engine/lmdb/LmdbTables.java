package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.buffered.Table;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import dev.kvorum.kvnode.engine.buffered.TableLibrary;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;

/**
 * Creates and opens LMDB environments, each with a map of the largest size that its file can reach.
 *
 * <p>LMDB can't resize a map while a transaction is open, and views may be open for minutes. So the
 * map has 256 GiB, whatever the size of the volume, which may grow. Where addresses are scarce, it
 * only covers the volume. It always has at least twice the size of the file, so that an environment
 * that has reached the limit can grow after a restart.
 */
public final class LmdbTables implements TableLibrary {

  private static final long MAP_BYTES_MAX = 256L << 30;
  private static final long MAP_BYTES_MIN = 256L << 20;

  /** Halves would leave addresses for only a few more replicas. */
  private static final int MAP_DIVISOR = 16;

  private static final int ENOMEM = 12;

  /** For each replica: running gets, idle transactions in the pool and open views. */
  private static final int READERS_MAX = 1024;

  /** Room for the header and a slot of 64 bytes for each reader. */
  private static final int LOCK_FILE_BYTES = 4096 + 64 * READERS_MAX;

  /** With less a replica would be flushed for every few writes. */
  private static final long DIRTY_BYTES_MIN = 128 << 10;

  private final LongSupplier dirtyBytesMax;

  public LmdbTables() {
    this(() -> Long.MAX_VALUE);
  }

  /**
   * @param dirtyBytesMax native memory of each table for the pages that a commit changes
   */
  public LmdbTables(LongSupplier dirtyBytesMax) {
    this.dirtyBytesMax = () -> Math.max(DIRTY_BYTES_MIN, dirtyBytesMax.getAsLong());
  }

  @Override
  public String name() {
    return "LMDB";
  }

  @Override
  public Table open(Path directory) {
    new CrashGuard(directory).beforeOpening();
    return table(directory, EnvFlags.MDB_NOTLS);
  }

  @Override
  public TableBuilder create(Path directory) {
    try {
      // LMDB would map a sparse file, and the first use of a page on a full disk would be a SIGBUS.
      Files.write(directory.resolve("lock.mdb"), new byte[LOCK_FILE_BYTES]);
    } catch (IOException e) {
      throw FileErrors.of("creating LMDB in " + directory, e);
    }
    return new LmdbTableBuilder(
        directory, table(directory, EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC));
  }

  private LmdbTable table(Path directory, EnvFlags... flags) {
    try {
      Env<ByteBuffer> environment = environment(directory, mapBytes(directory), flags);
      try {
        return new LmdbTable(directory, environment, dirtyBytesMax);
      } catch (LmdbException e) {
        environment.close();
        throw e;
      }
    } catch (LmdbException e) {
      throw LmdbErrors.of("opening LMDB in " + directory, e);
    }
  }

  /** Takes a smaller map if the addresses run out: some arm64 kernels have only 512 GiB. */
  static Env<ByteBuffer> environment(Path directory, long wantedBytes, EnvFlags... flags) {
    long neededBytes = 2 * directory.resolve("data.mdb").toFile().length();
    try {
      return LmdbLibrary.env(directory)
          .mapSize(Math.max(wantedBytes, neededBytes))
          .maxReaders(READERS_MAX)
          .flags(flags)
          .open(directory);
    } catch (LmdbNativeException e) {
      if (e.resultCode() != ENOMEM || wantedBytes <= Math.max(neededBytes, MAP_BYTES_MIN)) {
        throw e;
      }
      return environment(directory, Math.max(MAP_BYTES_MIN, wantedBytes / MAP_DIVISOR), flags);
    }
  }

  private static long mapBytes(Path directory) {
    try {
      return AddressSpace.OF_PROCESS.canSpare(MAP_BYTES_MAX)
          ? MAP_BYTES_MAX
          : Math.min(Files.getFileStore(directory).getTotalSpace(), MAP_BYTES_MAX);
    } catch (IOException e) {
      throw FileErrors.of("opening LMDB in " + directory, e);
    }
  }
}
