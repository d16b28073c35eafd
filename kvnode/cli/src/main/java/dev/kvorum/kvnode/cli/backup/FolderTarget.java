package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.FileSync;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores backups in a folder of this machine. Only their owner may read the files. It follows
 * symbolic links at any depth, and neither replaces nor deletes a link or a mount point.
 */
final class FolderTarget implements BackupTarget {

  /** Of an increment's parts. It also ends a circle of links. */
  private static final int DEPTH_MAX = 6;

  private final Path root;

  FolderTarget(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public void put(String path, byte[] content) throws IOException {
    Path file = isLink(path) ? root.resolve(path).toRealPath() : root.resolve(path);
    Path folder = Objects.requireNonNull(file.getParent());
    FileSync.createFolders(folder);
    Path unfinished = Files.createTempFile(folder, ".", ".part");
    try {
      try (var out = new FileOutputStream(unfinished.toFile())) {
        out.write(content);
        FileSync.content(out.getChannel());
      }
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
    FileSync.name(file);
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
  public List<String> list(String folder, String from, String to) throws IOException {
    List<String> paths = new ArrayList<>();
    for (String name : folders(folder)) {
      if (name.compareTo(from) < 0 || name.compareTo(to) >= 0) {
        continue;
      }
      String path = folder + name;
      if (!Files.isDirectory(root.resolve(path))) {
        paths.add(path);
      } else if (Path.of(path).getNameCount() < DEPTH_MAX && !name.equals("lost+found")) {
        paths.addAll(list(path + "/"));
      }
    }
    return paths;
  }

  @Override
  public List<String> folders(String folder) throws IOException {
    FileSync.refuseBrokenLink(root);
    if (Files.isRegularFile(root)) {
      throw new NotDirectoryException(root.toString());
    }
    try (Stream<Path> entries = Files.list(root.resolve(folder))) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of();
    }
  }

  @Override
  public void delete(String path) throws IOException {
    Path each = root.resolve(path);
    while (!each.equals(root) && !Files.isSymbolicLink(each) && deleteUnlessNeeded(each)) {
      each = Objects.requireNonNull(each.getParent());
    }
  }

  /** A folder goes with its last file, unless it is a mount point. */
  private static boolean deleteUnlessNeeded(Path path) throws IOException {
    try {
      Files.deleteIfExists(path);
      FileSync.name(path);
      return true;
    } catch (DirectoryNotEmptyException | NoSuchFileException _) {
      return false;
    } catch (FileSystemException e) {
      if (Directories.isLinkOrMountPoint(path)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public boolean isLink(String path) {
    return Files.isSymbolicLink(root.resolve(path));
  }

  @Override
  public boolean isBrokenLink(String path) {
    return isLink(path) && !Files.isDirectory(root.resolve(path));
  }

  @Override
  public void close() {}
}
