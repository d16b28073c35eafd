package dev.kvorum.kvnode.system;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How many open files and threads a process may have, and how a node divides them. Each socket
 * counts as an open file.
 *
 * <p>The node keeps half of the files for itself, or less of a high limit. RocksDB and LevelDB each
 * get a quarter of that part, and unknown peers an eighth. The rest of it is for the log,
 * snapshots, LMDB and the nodes of the cluster. The HTTP ports get all other files.
 */
public record ProcessLimits(int openFiles, int threads) {

  public static final ProcessLimits OF_PROCESS = new LimitFiles(Path.of("/")).read();

  public static final String MORE_FILES =
      "raise the limit of open files to 65536 (LimitNOFILE= in a systemd unit, ulimit -n in a"
          + " shell, --ulimit nofile= for a container)";

  public static final String MORE_THREADS =
      "raise the limit of threads to 4096 (TasksMax= and LimitNPROC= in a systemd unit, ulimit -u"
          + " in a shell, --pids-limit for a container, the kubelet's podPidsLimit on Kubernetes)";

  /** The JVM keeps each jar open. */
  private static final int FILES_OF_JVM = 192;

  /** Enough for all engines at once, with three files for each of 1,536 replicas of LMDB. */
  private static final int FILES_OF_NODE_MAX = 8192;

  /** A port admits no more connections under any limit. */
  private static final int FILES_OF_PORT_MAX = 10_240;

  /** With less, RocksDB doesn't open, and a port has no spare places. */
  private static final int PART_MIN = 16;

  /** Below these limits a node works with much smaller parts than it could use. */
  private static final int LOW_FILES = 8192;

  private static final int LOW_THREADS = 512;

  /** How many table files RocksDB may keep open, and LevelDB as many again. */
  public int tableFilesMax() {
    return Math.clamp(filesOfNode() / 4, PART_MIN, 1024);
  }

  /**
   * How many connections the peer port may have from unknown nodes. As many again may be closing,
   * and each has up to two threads.
   */
  public int unknownPeersMax() {
    return Math.clamp(Math.min(filesOfNode(), threads) / 16, PART_MIN / 2, 256);
  }

  /**
   * How many connections each client port may have.
   *
   * @param ports the number of client ports; there are as many admin ports
   */
  public int clientConnectionsMax(int ports) {
    return Math.clamp(filesOfPorts() / ports / 8 * 7L, PART_MIN, FILES_OF_PORT_MAX);
  }

  /** As {@link #clientConnectionsMax}, for each admin port. */
  public int adminConnectionsMax(int ports) {
    int left = filesOfPorts() / ports - clientConnectionsMax(ports);
    return Math.clamp(left, PART_MIN, FILES_OF_PORT_MAX);
  }

  /** How many platform threads may carry virtual ones while requests wait for the disk. */
  public int carriersMax() {
    return Math.min(threads / 4, 256);
  }

  public boolean areLow() {
    return !warnings().isEmpty();
  }

  /** One message for each limit that is too low. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (openFiles < LOW_FILES) {
      warnings.add(
          ("this process may open only %d files, so the node takes at most %d connections of"
                  + " clients on all ports together, and reads from large keyspaces more slowly: %s")
              .formatted(openFiles, clientConnectionsMax(1), MORE_FILES));
    }
    if (threads < LOW_THREADS) {
      warnings.add(
          "this process may have only %d threads, and the node ends if it lacks one that it needs: %s"
              .formatted(threads, MORE_THREADS));
    }
    return warnings;
  }

  private int filesOfNode() {
    return Math.min((openFiles - FILES_OF_JVM) / 2, FILES_OF_NODE_MAX);
  }

  private int filesOfPorts() {
    return openFiles - FILES_OF_JVM - filesOfNode();
  }
}
