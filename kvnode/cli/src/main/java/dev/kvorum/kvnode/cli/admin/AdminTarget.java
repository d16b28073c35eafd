package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.EndpointSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The admin ports that a verb uses. */
public final class AdminTarget {

  private static final EndpointSource PORTS =
      new EndpointSource(
          "--admin",
          "KVORUM_ADMIN",
          "http://127.0.0.1:9081,http://127.0.0.1:9082,http://127.0.0.1:9083");

  @Option(
      names = "--admin",
      paramLabel = "URLS",
      description =
          "Admin ports, separated by commas; the node with the newest state is asked. Else"
              + " KVORUM_ADMIN, else the three of kv local.")
  private Optional<String> admin = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = Durations.class,
      description =
          "How long to wait for a connection and for an answer. Default: ${DEFAULT-VALUE}.")
  private Duration timeout;

  AdminClient client(CommandEnvironment commandEnvironment) {
    return new AdminClient(endpoints(admin, commandEnvironment), timeout);
  }

  /** A client that asks the node with the newest state first. */
  AdminClient newestClient(CommandEnvironment commandEnvironment) {
    AdminClient client = client(commandEnvironment);
    client.cluster();
    return client;
  }

  public List<Endpoint> endpoints(CommandEnvironment commandEnvironment) {
    return endpoints(admin, commandEnvironment);
  }

  public Duration timeout() {
    return timeout;
  }

  Optional<String> urls() {
    return admin;
  }

  /**
   * @param given as an option
   */
  public static List<Endpoint> endpoints(
      Optional<String> given, CommandEnvironment commandEnvironment) {
    return PORTS.endpoints(given, commandEnvironment);
  }

  public Endpoints endpointsForKeys(CommandEnvironment commandEnvironment) {
    return new Endpoints(endpointsForKeys(admin, commandEnvironment), timeout);
  }

  /** For a verb that reads or writes keys: its user may expect it to follow KVORUM_ENDPOINTS. */
  public static List<Endpoint> endpointsForKeys(
      Optional<String> given, CommandEnvironment commandEnvironment) {
    if (PORTS.isDefault(given, commandEnvironment)
        && EndpointOptions.namesOtherNodes(commandEnvironment)) {
      throw CommandFailedException.usage(
          "this command uses admin ports, and the default ones may be of another cluster than KVORUM_ENDPOINTS",
          "Name them with --admin or KVORUM_ADMIN.");
    }
    return endpoints(given, commandEnvironment);
  }
}
