package dev.kvorum.kvnode.warmup;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The files of a new cluster whose nodes all run in this process. */
public record LoopbackCluster(Path folder) {

  public static final String HOST = "127.0.0.1";
  private static final int REPLICAS_MAX = 3;

  /** Makes a data directory for each port, and the record that forms the cluster of them. */
  public void format(List<Integer> peerPorts, int shards, EngineKind engine) throws IOException {
    Directories.makeAll(folder);
    List<BootstrapRecord.Member> members = new ArrayList<>();
    for (int node = 0; node < peerPorts.size(); node++) {
      long id = DataDirectory.format(data(node));
      members.add(new BootstrapRecord.Member(node, id, HOST + ":" + peerPorts.get(node)));
    }
    int replicas = Math.min(members.size(), REPLICAS_MAX);
    var record =
        new BootstrapRecord(
            BootstrapRecord.FORMAT, UUID.randomUUID(), members, shards, replicas, engine);
    Files.write(clusterFile(), MetaJson.encode(record));
  }

  public Path data(int node) {
    return folder.resolve("node" + node);
  }

  public Path clusterFile() {
    return folder.resolve("cluster.json");
  }
}
