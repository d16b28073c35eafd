package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.Env;
import org.lmdbjava.Meta;

/**
 * Loads the native code of LMDB and of jffi, which they first unpack from their jars.
 *
 * <p>They unpack it into {@code -Dlmdbjava.extract.dir} if that is set. Otherwise they use the
 * temporary directory, or the database's own where the temporary one is read-only or mounted
 * noexec. The files are deleted as soon as they are loaded; lmdbjava would delete its file at exit,
 * so a killed process would leave it behind.
 */
final class LmdbLibrary {

  private static final String EXTRACT_DIR = "lmdbjava.extract.dir";
  private static final String JFFI_EXTRACT_DIR = "jffi.extract.dir";

  private static boolean loaded;

  private LmdbLibrary() {}

  static Env.Builder<ByteBuffer> env(Path database) {
    load(database);
    return Env.builder(ByteBufferProxy.PROXY_OPTIMAL);
  }

  private static synchronized void load(Path database) {
    if (loaded) {
      return;
    }
    Path directory = directory(database);
    try {
      loadFrom(Files.createTempDirectory(directory, EngineFileNames.UNPACKED_PREFIX));
      loaded = true;
    } catch (IOException | RuntimeException | LinkageError e) {
      throw new EngineException(
          Reason.NATIVE_LIBRARY,
          "LMDB's native library can't be unpacked into or loaded from "
              + directory
              + ": set -Dlmdbjava.extract.dir to a directory that is writable and not mounted"
              + " noexec, and give the JVM --add-opens java.base/java.nio=ALL-UNNAMED and"
              + " --add-opens java.base/sun.nio.ch=ALL-UNNAMED ("
              + FileErrors.firstCause(e)
              + ")",
          e);
    }
  }

  private static void loadFrom(Path scratch) throws IOException {
    Optional<String> given = Optional.ofNullable(System.getProperty(EXTRACT_DIR));
    System.setProperty(EXTRACT_DIR, scratch.toString());
    System.getProperties().putIfAbsent(JFFI_EXTRACT_DIR, scratch.toString());
    try {
      Meta.version(); // the first native call loads the libraries
      var _ = ByteBufferProxy.PROXY_OPTIMAL; // this fails without --add-opens
    } finally {
      given.ifPresentOrElse(
          before -> System.setProperty(EXTRACT_DIR, before),
          () -> System.clearProperty(EXTRACT_DIR));
      System.getProperties().remove(JFFI_EXTRACT_DIR, scratch.toString());
      Directories.delete(scratch);
    }
  }

  /** A library that has failed to load can't be tried again, so the choice comes first. */
  private static Path directory(Path database) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return Optional.ofNullable(System.getProperty(EXTRACT_DIR))
        .map(Path::of)
        .orElseGet(() -> canHoldPrograms(temporary) ? temporary : database);
  }

  private static boolean canHoldPrograms(Path directory) {
    try {
      Path probe = Files.createTempFile(directory, EngineFileNames.UNPACKED_PREFIX, "");
      boolean isExecutable = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      Files.delete(probe);
      return isExecutable;
    } catch (IOException e) {
      return false;
    }
  }
}
