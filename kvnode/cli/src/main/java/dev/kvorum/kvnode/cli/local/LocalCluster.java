package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.CredentialVariables;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.status.AdminPorts;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A cluster that has been started in a folder at least once. */
record LocalCluster(ClusterFolder folder, BootstrapRecord formed, LocalSettingsFile local) {

  static LocalCluster in(ClusterFolder clusterFolder) throws IOException {
    BootstrapRecord cluster =
        new JsonFile<>(clusterFolder.clusterFile(), BootstrapRecord.class)
            .read()
            .orElseThrow(() -> noneIn(clusterFolder));
    LocalSettingsFile local =
        new JsonFile<>(clusterFolder.localFile(), LocalSettingsFile.class)
            .read()
            .orElseThrow(() -> noneIn(clusterFolder));
    return new LocalCluster(clusterFolder, cluster, local);
  }

  /**
   * The number of nodes: those that formed the cluster and those that were added since, maybe by
   * another command just now.
   */
  int nodes() {
    return Math.max(formed.nodes().size(), folder.highestNode());
  }

  /** Whether a node has joined the others, rather than formed the cluster with them. */
  boolean wasAdded(int number) {
    return number > formed.nodes().size();
  }

  /**
   * The name of a node that formed the cluster, even if it does not answer; the id of any other.
   */
  String nameOf(String node) {
    return formed.nodes().stream()
        .filter(member -> Long.toUnsignedString(member.id()).equals(node))
        .map(member -> "node" + (member.ordinal() + 1))
        .findFirst()
        .orElse(node);
  }

  NodeProcessState state(int number) throws IOException {
    return folder.node(number).pidFile().state();
  }

  /** Numbers of the nodes whose process runs and isn't paused. */
  List<Integer> running() throws IOException {
    List<Integer> numbers = new ArrayList<>();
    for (int number = 1; number <= nodes(); number++) {
      if (state(number) instanceof NodeProcessState.Running) {
        numbers.add(number);
      }
    }
    return numbers;
  }

  /** The status of these nodes, in this order. */
  List<AdminResponse> ask(List<Integer> numbers, Duration timeout) {
    List<Endpoint> ports =
        new CredentialVariables(variables()).applyTo(numbers.stream().map(this::adminOf).toList());
    return new AdminPorts(ports, timeout).ask();
  }

  /** The address of a node for clients, to be shown. */
  Endpoint clientOf(int number) {
    return withScheme(local.ports().clientOf(number));
  }

  Endpoint adminOf(int number) {
    return withScheme(local.ports().adminOf(number));
  }

  /** The variables that a client needs beside the addresses. */
  Map<String, String> variables() {
    return local.tls() ? LocalCertificates.in(folder).variables() : Map.of();
  }

  private Endpoint withScheme(Endpoint plain) {
    return new Endpoint(plain.host(), plain.port(), local.tls(), Credentials.NONE);
  }

  private static CommandFailedException noneIn(ClusterFolder clusterFolder) {
    return new CommandFailedException(
        ExitCode.FAILED,
        "there is no local cluster in " + clusterFolder.data(),
        "'kv local' starts one; --data says in which folder.");
  }
}
