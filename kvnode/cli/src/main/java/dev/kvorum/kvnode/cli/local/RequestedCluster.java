package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ReplicaLimit;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The cluster that the options ask for. If it exists already, options may be left out, but must not
 * contradict its record.
 */
final class RequestedCluster {

  static final int NODES_DEFAULT = 3;
  static final int NODES_MAX = 9;
  private static final int SHARDS_DEFAULT = 4;
  private static final int REPLICAS_MAX = 3;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "How many; fixed when the cluster is formed. Default: 3.")
  private Optional<Integer> nodes = Optional.empty();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Fixed when the cluster is formed. Default: 4.")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "NAME",
      description =
          "rocksdb, lmdb, leveldb or memory; fixed when the cluster is formed. Default: rocksdb.")
  private Optional<EngineKind> engine = Optional.empty();

  void checkRanges() {
    checkRange("--nodes", nodes, NODES_MAX);
    checkRange("--shards", shards, ClusterState.SHARDS_MAX);
  }

  void checkAgainst(BootstrapRecord formed) {
    checkSame("--nodes", nodes, formed.nodes().size());
    checkSame("--shards", shards, formed.shards());
    checkSame("--engine", engine, formed.engine());
  }

  void checkFits(ReplicaLimit limit) {
    Optional<String> refusal = limit.refusal(shardsToForm(), replicasToForm(), nodesToForm());
    if (refusal.isPresent()) {
      throw CommandFailedException.usage(refusal.get(), "Raise --heap, or lower --shards.");
    }
  }

  int nodesToForm() {
    return nodes.orElse(NODES_DEFAULT);
  }

  int shardsToForm() {
    return shards.orElse(SHARDS_DEFAULT);
  }

  int replicasToForm() {
    return nodesToForm() < REPLICAS_MAX ? 1 : REPLICAS_MAX; // two tolerate no failure either
  }

  EngineKind engineToForm() {
    return engine.orElse(EngineKind.ROCKSDB);
  }

  private static void checkRange(String option, Optional<Integer> value, int max) {
    if (value.filter(number -> number < 1 || number > max).isPresent()) {
      throw CommandFailedException.usage(
          option + " " + value.get() + " is out of its range", "From 1 to " + max + ".");
    }
  }

  private static <T> void checkSame(String option, Optional<T> asked, T formed) {
    if (asked.filter(value -> !value.equals(formed)).isPresent()) {
      throw CommandFailedException.usage(
          option
              + " "
              + asked.get()
              + " contradicts the cluster in this folder, which was formed with "
              + formed,
          "Leave the option out, or begin another cluster in another folder with --data.");
    }
  }
}
