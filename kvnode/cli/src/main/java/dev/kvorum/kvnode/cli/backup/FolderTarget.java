package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores backups in a folder of this machine. Only their owner may read the files. It follows
 * symbolic links at any depth, and neither replaces nor deletes one.
 */
final class FolderTarget implements BackupTarget {

  /** Of a backup's files, from the folder that has the clusters. */
  private static final int DEPTH_MAX = 4;

  private static final int INCREMENT_DEPTH_MAX = DEPTH_MAX + 2;

  private final Path root;

  FolderTarget(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String path, byte[] content) throws IOException {
    Path file = isLink(path) ? root.resolve(path).toRealPath() : root.resolve(path);
    Path folder = makeFolder(Objects.requireNonNull(file.getParent()));
    Path unfinished = Files.createTempFile(folder, ".", ".part");
    try {
      try (var out = new FileOutputStream(unfinished.toFile())) {
        out.write(content);
        out.getFD().sync();
      }
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
    Directories.force(folder);
  }

  private static Path makeFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      refuseBrokenLink(folder);
      Path parent = makeFolder(Objects.requireNonNull(folder.getParent()));
      Files.createDirectories(folder);
      Directories.force(parent);
    }
    return folder;
  }

  @Override
  public Optional<byte[]> get(String path) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(root.resolve(path)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(String folder) throws IOException {
    refuseBrokenLink(root);
    if (Files.isRegularFile(root)) {
      throw new NotDirectoryException(root.toString());
    }
    List<String> paths = new ArrayList<>();
    if (Files.exists(root.resolve(folder))) {
      collect(root.resolve(folder), paths);
    }
    return paths;
  }

  /** As when its disk is not mounted. */
  private static void refuseBrokenLink(Path folder) throws IOException {
    if (Files.isSymbolicLink(folder) && Files.notExists(folder)) {
      throw new IOException(
          "%s is a symbolic link to %s, which doesn't exist"
              .formatted(folder, Files.readSymbolicLink(folder)));
    }
  }

  /** Enters only the folders of clusters: others, such as {@code lost+found}, may be unreadable. */
  private void collect(Path folder, List<String> paths) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        Path relative = root.relativize(entry);
        if (!Files.isDirectory(entry)) {
          paths.add(relative.toString());
        } else if (mayHaveFiles(relative)) {
          collect(entry, paths);
        }
      }
    }
  }

  private static boolean mayHaveFiles(Path folder) {
    String top = folder.getName(0).toString();
    return top.equals(INCREMENTS)
        ? folder.getNameCount() > 1 && folder.getNameCount() < INCREMENT_DEPTH_MAX
        : folder.getNameCount() < DEPTH_MAX && BackupName.isCluster(top);
  }

  @Override
  public void delete(String path) throws IOException {
    try {
      for (Path each = root.resolve(path);
          !each.equals(root) && !Files.isSymbolicLink(each);
          each = Objects.requireNonNull(each.getParent())) {
        Files.deleteIfExists(each);
        Directories.force(Objects.requireNonNull(each.getParent()));
      }
    } catch (DirectoryNotEmptyException | NoSuchFileException e) {
      // A folder goes with its last file.
    }
  }

  @Override
  public boolean isLink(String path) {
    return Files.isSymbolicLink(root.resolve(path));
  }

  @Override
  public List<String> brokenLinks(String folder) throws IOException {
    return list(folder).stream()
        .filter(path -> BackupName.isFolder(path) && isLink(path))
        .sorted()
        .toList();
  }

  @Override
  public void close() {}
}
