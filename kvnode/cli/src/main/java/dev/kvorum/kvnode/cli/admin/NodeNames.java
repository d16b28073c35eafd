package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.status.AdminPorts;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.Member;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The names of nodes: as they say them, or as the overview has them, or else their ordinals.
 *
 * @param byId in the order of the cluster
 * @param replaced the ids of silent nodes whose place another node has taken, often with their name
 */
public record NodeNames(Map<String, String> byId, Set<String> replaced) {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  static NodeNames of(AdminClient client) {
    return of(client, client.clusterInfo());
  }

  static NodeNames of(AdminClient client, ClusterInfo cluster) {
    return of(new AdminPorts(client.endpoints(), TIMEOUT).ask(), cluster);
  }

  public static NodeNames of(List<AdminResponse> answers, ClusterInfo cluster) {
    boolean allAnswer =
        answers.stream().filter(AdminResponse.Success.class::isInstance).count()
            >= cluster.nodes().size();
    return of(answers, allAnswer ? List.of() : StatusWarnings.ask(answers).members(), cluster);
  }

  static NodeNames of(List<AdminResponse> answers, List<Member> members, ClusterInfo cluster) {
    Map<String, String> names = new LinkedHashMap<>();
    for (ClusterInfo.Node node : cluster.nodes()) {
      names.put(node.id(), "#" + node.ordinal());
    }
    members.forEach(member -> names.replace(member.id(), member.name()));
    for (AdminResponse answer : answers) {
      if (answer instanceof AdminResponse.Success success) {
        names.computeIfPresent(success.status().nodeId(), (_, _) -> success.status().name());
      }
    }
    return new NodeNames(names, Member.replacedIds(members));
  }

  String of(String id) {
    return byId.getOrDefault(id, id) + (replaced.contains(id) ? Member.REPLACED : "");
  }

  /** The id of the node whose name, ordinal or id the user typed. */
  String id(String typed, ClusterInfo cluster) {
    List<String> named =
        byId.keySet().stream()
            .filter(id -> typed.equals(byId.get(id)) || typed.equals(of(id)) || id.equals(typed))
            .toList();
    if (named.size() == 1) {
      return named.getFirst();
    }
    List<String> numbered =
        cluster.nodes().stream()
            .filter(node -> String.valueOf(node.ordinal()).equals(typed.replaceFirst("^#", "")))
            .map(ClusterInfo.Node::id)
            .toList();
    if (named.isEmpty() && numbered.size() == 1) {
      return numbered.getFirst();
    }
    throw CommandFailedException.usage(
        named.size() + numbered.size() > 1
            ? "several nodes are called '" + typed + "'"
            : "there is no node '" + typed + "'",
        "A node is named by its name, its ordinal or its id; there are:\n" + all(cluster));
  }

  private String all(ClusterInfo cluster) {
    StringBuilder all = new StringBuilder();
    for (ClusterInfo.Node node : cluster.nodes()) {
      String id = node.id();
      all.append("%s  ordinal %s  id %s%n".formatted(of(id), node.ordinal(), id));
    }
    return all.toString();
  }
}
