package dev.kvorum.operator;

import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.HealthServer;
import dev.kvorum.operator.reconcile.OperatorMetrics;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the operator until it is told to stop. */
@Command(
    name = "kvorum-operator",
    mixinStandardHelpOptions = true,
    version = "kvorum-operator " + OperatorVersion.NUMBER,
    showDefaultValues = true,
    description = "Reconciles the KVCluster resources of a Kubernetes cluster.")
public final class Main implements Callable<Integer> {

  @Option(
      names = "--namespaces",
      split = ",",
      defaultValue = "${env:KVORUM_OPERATOR_NAMESPACES:-}",
      description = "The namespaces whose clusters the operator manages; none: all.")
  private Set<String> namespaces = Set.of();

  @Option(
      names = "--lease-namespace",
      defaultValue = "${env:KVORUM_OPERATOR_NAMESPACE:-}",
      description = "The namespace of the Lease for leader election; empty: no election.")
  private String leaseNamespace;

  @Option(
      names = "--name",
      defaultValue = "${env:KVORUM_OPERATOR_NAME:-kvorum-operator}",
      description = "The name of this operator in the Lease and in Events.")
  private String name;

  @Option(
      names = "--port",
      defaultValue = "${env:KVORUM_OPERATOR_PORT:-8081}",
      description = "The port of /health/live, /health/ready and /metrics.")
  private int port;

  @Option(
      names = "--log-level",
      defaultValue = "${env:KVORUM_OPERATOR_LOG_LEVEL:-INFO}",
      description = "FINE also logs which nodes don't answer.")
  private String logLevel;

  static {
    // A NAT or load balancer forgets idle connections in silence, and the JDK's HTTP client can't
    // tell. It reads this once.
    System.getProperties().putIfAbsent("jdk.httpclient.keepalive.timeout", "1");
    System.getProperties()
        .putIfAbsent("jdk.httpclient.keepalive.timeout.h2", "20"); // the API server
  }

  public static void main(String[] arguments) {
    int exit = new CommandLine(new Main()).execute(arguments);
    if (exit != 0) {
      System.exit(exit);
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    Logging.begin(logLevel);
    KubernetesClient client = OperatorSetup.clientBuilder(Config.autoConfigure(null)).build();
    OperatorMetrics metrics = new OperatorMetrics();
    Set<String> given = Set.copyOf(namespaces);
    OperatorSetup operatorSetup =
        new OperatorSetup(name, given.equals(Set.of("")) ? Set.of() : given, leaseNamespace);
    var start =
        new OperatorStart(() -> operatorSetup.operator(client, new NodeAdminClient(), metrics));
    try {
      HealthServer.start(port, start::isLive, start::isReady, metrics);
    } catch (IOException e) {
      throw new CommandLine.ExecutionException(
          new CommandLine(this), "port " + port + " can't be used: " + e.getMessage(), e);
    }
    if (leaseNamespace.isEmpty()) {
      start.run().installShutdownHook();
    } else {
      // The framework's hook would deadlock when a lost Lease ends the process. So there is no
      // orderly stop: a reconciliation may end at any point.
      new LeaseRelease(client, leaseNamespace, name).releaseAtShutdown();
      start.run();
    }
    return 0;
  }
}
