package dev.kvorum.kvnode.sim.world;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A copy in memory of the real files of a node's engines, by relative paths. */
record EngineFiles(Set<Path> folders, Map<Path, ByteBuffer> contents) {

  static final EngineFiles NONE = new EngineFiles(Set.of(), Map.of());

  /**
   * The libraries flush and compact on real threads. So the files are read until two readings
   * agree, which shows that they are of one moment.
   */
  static EngineFiles copyOf(Path directory) {
    Optional<EngineFiles> earlier = Optional.empty();
    while (true) {
      Optional<EngineFiles> later = read(directory);
      if (later.isPresent() && later.equals(earlier)) {
        return later.get();
      }
      earlier = later;
    }
  }

  /** Empty if a file has vanished meanwhile. */
  private static Optional<EngineFiles> read(Path directory) {
    var files = new EngineFiles(new HashSet<>(), new HashMap<>());
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.toList()) {
        if (Files.isDirectory(path)) {
          files.folders.add(directory.relativize(path));
        } else {
          files.contents.put(directory.relativize(path), ByteBuffer.wrap(Files.readAllBytes(path)));
        }
      }
      return Optional.of(files);
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return Optional.empty();
      }
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void writeTo(Path directory) {
    try {
      for (Path folder : folders) {
        Files.createDirectories(directory.resolve(folder));
      }
      for (Map.Entry<Path, ByteBuffer> file : contents.entrySet()) {
        Files.write(directory.resolve(file.getKey()), file.getValue().array());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
