package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The cluster that a copy or a standby reads from. Another cluster has credentials of its own, in
 * variables that begin with {@code KVORUM_SOURCE_}, so that it never gets the token of the target.
 */
public final class SourceCluster implements AutoCloseable {
  /** For the help of a verb. */
  public static final String CREDENTIALS =
      "The cluster of --from gets the credentials in KVORUM_SOURCE_CA, KVORUM_SOURCE_TOKEN_FILE and so on, which are named like those of 'kv --help'. Both clusters need the admin level all.";

  /** For the help of a verb. */
  public static final String FROM =
      "Admin ports of the source's cluster, separated by commas. Default: this cluster.";

  private static final String PREFIX = "KVORUM_SOURCE_";
  private static final String USUAL_PREFIX = "KVORUM_";
  private static final EndpointSource PORTS = new EndpointSource("--from", PREFIX + "ADMIN", "");

  private final BackupClient admin;
  private final boolean isOther;

  private SourceCluster(BackupClient admin, boolean isOther) {
    this.admin = admin;
    this.isOther = isOther;
  }

  /**
   * @param from the admin ports; without them the source is the target's own cluster
   */
  public static SourceCluster of(
      Optional<String> from, AdminTarget target, CommandEnvironment commandEnvironment) {
    if (from.isEmpty()) {
      return new SourceCluster(new BackupClient(target, commandEnvironment), false);
    }
    try {
      var ports =
          new Endpoints(
              PORTS.endpoints(from, withSourceCredentials(commandEnvironment)), target.timeout());
      return new SourceCluster(new BackupClient(ports, commandEnvironment), true);
    } catch (CommandFailedException failed) {
      throw ofOtherCluster(failed);
    }
  }

  private static CommandEnvironment withSourceCredentials(CommandEnvironment own) {
    Map<String, String> variables = new HashMap<>();
    own.environment()
        .forEach(
            (name, value) -> {
              if (name.startsWith(PREFIX)) {
                variables.put(USUAL_PREFIX + name.substring(PREFIX.length()), value);
              }
            });
    return new CommandEnvironment(own.in(), own.out(), own.err(), variables);
  }

  /** Sends requests to the source. A failure says which of the two clusters has failed. */
  <T> T ask(Function<BackupClient, T> requests) {
    try {
      return requests.apply(admin);
    } catch (CommandFailedException failed) {
      throw labelled(failed);
    }
  }

  /** Another client, as {@link BackupClient#impatient} makes it. */
  public BackupClient impatientClient() {
    return admin.impatient();
  }

  /** Says in a failure of the source that it is the source's, if that is another cluster. */
  public CommandFailedException labelled(CommandFailedException failed) {
    return isOther ? ofOtherCluster(failed) : failed;
  }

  /**
   * @param name or id
   */
  KeyspaceInfo keyspace(String name) {
    return ask(client -> client.read(AdminRoutes.KEYSPACE.of(name)));
  }

  private static CommandFailedException ofOtherCluster(CommandFailedException failed) {
    return new CommandFailedException(
        failed.exitCode(),
        "the source: " + withSourceNames(failed.getMessage()),
        withSourceNames(failed.advice()));
  }

  private static String withSourceNames(String text) {
    return text.replace("--admin or KVORUM_ADMIN say ", "--from says ")
        .replaceAll("--admin or KVORUM_ADMIN|--admin", "--from")
        .replaceAll("KVORUM_(?=CA|CERT|KEY|TLS_NAME|TOKEN)", PREFIX);
  }

  @Override
  public void close() {
    admin.close();
  }
}
