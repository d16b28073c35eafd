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
  /** The folder of all increments, which kv 0.3.0 doesn't look into. */
  String INCREMENTS = "increments";

  /** When it returns, the whole file is durable. Before, a reader finds none, or the former one. */
  void put(String path, byte[] content) throws IOException;

  /** Empty if there is no such file. */
  Optional<byte[]> get(String path) throws IOException;

  /**
   * The paths of all files below a folder. The top one may leave out {@link #INCREMENTS}, which has
   * many thousands.
   *
   * @param folder empty, or ends with {@code /}
   */
  List<String> list(String folder) throws IOException;

  /** Does nothing if there is no such file. */
  void delete(String path) throws IOException;

  /** Whether somebody has put a symbolic link in the place of this file. */
  default boolean isLink(String path) {
    return false;
  }

  /** Those paths of {@link #list} that are links in the place of a folder, and lead to none. */
  default List<String> brokenLinks(String folder) throws IOException {
    return List.of();
  }

  @Override
  void close();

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
