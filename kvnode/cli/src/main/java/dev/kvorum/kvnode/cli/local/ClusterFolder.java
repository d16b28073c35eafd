package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.log.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** The paths of a local cluster's files. */
record ClusterFolder(Path data) {

  /** The {@link dev.kvorum.kvnode.meta.map.BootstrapRecord}. */
  Path clusterFile() {
    return data.resolve("cluster.json");
  }

  Path localFile() {
    return data.resolve("local.json");
  }

  Path environmentFile() {
    return data.resolve("environment.json");
  }

  Path lock() {
    return data.resolve("local.lock");
  }

  /**
   * @param number from 1
   */
  NodeFolder node(int number) {
    return new NodeFolder(number, data.resolve("node" + number));
  }

  /** The highest number of a node that has a folder here, or 0. */
  int highestNode() {
    return IntStream.rangeClosed(1, RequestedCluster.NODES_MAX)
        .filter(number -> Files.isDirectory(node(number).directory()))
        .max()
        .orElse(0);
  }

  /** The folder of one node, with its data, its pid file and its log. */
  record NodeFolder(int number, Path directory) {

    PidFile pidFile() {
      return new PidFile(directory.resolve("pid"));
    }

    boolean wasRemoved() {
      return Files.exists(directory.resolve(DataDirectory.REMOVED));
    }

    Path log() {
      return directory.resolve("log").resolve("node.log");
    }
  }
}
