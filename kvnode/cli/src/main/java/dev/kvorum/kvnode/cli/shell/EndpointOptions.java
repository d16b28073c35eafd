package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.RetryLoop;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The nodes and the keyspace that a client verb uses. */
public final class EndpointOptions {

  private static final EndpointSource NODES =
      new EndpointSource(
          "--endpoints",
          "KVORUM_ENDPOINTS",
          "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083");

  @Option(
      names = "--endpoints",
      paramLabel = "URLS",
      description =
          "Nodes, separated by commas; the first that is ready answers. Else KVORUM_ENDPOINTS, else"
              + " the three of kv local.")
  private Optional<String> endpoints = Optional.empty();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Keyspace of the keys. Default: ${DEFAULT-VALUE}.")
  private String keyspace;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Durations.class,
      description =
          "How long to wait for a connection and for an answer. Default: ${DEFAULT-VALUE}.")
  private Duration timeout;

  public String keyspace() {
    return keyspace;
  }

  public Endpoints endpoints(CommandEnvironment commandEnvironment) {
    return new Endpoints(NODES.endpoints(endpoints, commandEnvironment), timeout);
  }

  /** Fails with one message where no node takes connections, before many requests fail alike. */
  public Endpoints reachableEndpoints(CommandEnvironment commandEnvironment) {
    Endpoints nodes = endpoints(commandEnvironment);
    try {
      new RetryLoop(nodes).checkReachable();
      return nodes;
    } catch (Endpoints.NoneReachable nobody) {
      throw unreachable(nobody);
    }
  }

  public static CommandFailedException unreachable(Endpoints.NoneReachable nobody) {
    return new CommandFailedException(ExitCode.FAILED, nobody.summary(), nobody.advice());
  }
}
