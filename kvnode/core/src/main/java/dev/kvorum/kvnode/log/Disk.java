package dev.kvorum.kvnode.log;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The file system for the log, the snapshots and the node's identity: the real one in production,
 * and one that can lose unforced data in the simulation. Paths are relative to the data directory,
 * with {@code /} between names.
 */
public interface Disk {

  /** The sorted names in a directory; empty if there is no such directory. */
  List<String> list(String directory) throws IOException;

  boolean exists(String path) throws IOException;

  /**
   * Creates a file for writing and reading, or truncates an existing one. Creates missing
   * directories.
   */
  DiskFile create(String path) throws IOException;

  /** Opens an existing file for writing and reading. */
  DiskFile open(String path) throws IOException;

  /**
   * Replaces {@code to} atomically; durable only after {@link #forceDirectory} of its directory.
   */
  void rename(String from, String to) throws IOException;

  /** Deletes a file, if it exists. */
  void delete(String path) throws IOException;

  /**
   * Deletes a file that nobody has open, and leaves it to {@code steps} to free its space bit by
   * bit. Freeing gigabytes at once holds up every force on the file system.
   */
  default void deleteInSteps(String path, Executor steps) throws IOException {
    delete(path);
  }

  /** Makes creations, renames and deletions in a directory durable. */
  void forceDirectory(String directory) throws IOException;

  /** Bytes that may still be written before the disk is full. */
  long usableBytes() throws IOException;

  /** Size of the file system, its used part included. */
  long sizeBytes() throws IOException;
}
