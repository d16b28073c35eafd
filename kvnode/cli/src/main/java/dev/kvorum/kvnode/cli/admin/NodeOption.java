package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.ClusterInfo;
import picocli.CommandLine.Parameters;

/** The node that a verb of {@code kv nodes} works on. */
final class NodeOption {

  @Parameters(paramLabel = "NODE", description = "Its name, ordinal or id.")
  private String typed;

  /**
   * @param typed as the user typed it
   */
  record ResolvedNode(String id, String name, String typed) {}

  ResolvedNode resolve(AdminClient client) {
    ClusterInfo cluster = client.clusterInfo();
    NodeNames names = NodeNames.of(client, cluster);
    String id = names.id(typed, cluster);
    return new ResolvedNode(id, names.of(id), typed);
  }
}
