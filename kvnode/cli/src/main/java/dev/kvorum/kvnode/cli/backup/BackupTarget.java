package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the files of backups. Paths are relative to its prefix, with {@code /} between their
 * names. The message of an {@link IOException} says what the store has answered.
 */
public interface BackupTarget extends AutoCloseable {
  /** Follows all names that kv gives. */
  String END = "~";

  /** When it returns, the whole file is durable. Before, a reader finds none, or the former one. */
  void put(String path, byte[] content) throws IOException;

  /**
   * Empty if there is no such file.
   *
   * @throws ArchivedException if the file is in an archive class
   */
  Optional<byte[]> get(String path) throws IOException;

  /**
   * The paths of the files below a folder, in those of its entries whose names are in a range. They
   * may come in any order.
   *
   * @param folder ends with {@code /}
   * @param to the first name after the range
   */
  List<String> list(String folder, String from, String to) throws IOException;

  default List<String> list(String folder) throws IOException {
    return list(folder, "", END);
  }

  /** Whether listing a range costs as much as listing its whole folder. */
  default boolean listsWholeFolders() {
    return false;
  }

  /** The names of the folders directly in a folder; it may add those of files. */
  List<String> folders(String folder) throws IOException;

  /** Does nothing if there is no such file. */
  void delete(String path) throws IOException;

  /** Whether {@link #get} would find the file archived. It doesn't fetch the whole file. */
  default boolean isArchived(String path) throws IOException {
    return false;
  }

  /** Whether somebody has put a symbolic link in the place of this file. */
  default boolean isLink(String path) {
    return false;
  }

  /** Whether the path is a link that leads nowhere. */
  default boolean isBrokenLink(String path) {
    return false;
  }

  @Override
  void close();

  /** Those of a folder's paths that {@link #list(String, String, String)} returns for a range. */
  static List<String> inRange(List<String> paths, String folder, String from, String to) {
    return paths.stream()
        .filter(path -> path.compareTo(folder + from) >= 0 && path.compareTo(folder + to) < 0)
        .toList();
  }

  /** Opens the targets of a URL scheme whose libraries are not those of the node. */
  interface Provider {

    String scheme();

    /**
     * @param location the URL without its scheme
     * @throws IllegalArgumentException if the location or a variable can't be used
     */
    BackupTarget open(String location, Map<String, String> environment);
  }
}
