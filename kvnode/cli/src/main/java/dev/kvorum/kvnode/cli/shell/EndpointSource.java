package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.call.CredentialFiles;
import dev.kvorum.client.http.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * Finds the endpoints that a verb uses: those of an option, else of the environment, else the three
 * nodes of {@code kv local}.
 *
 * @param variable in the environment
 * @param local the endpoints of {@code kv local}
 */
public record EndpointSource(String option, String variable, String local) {

  /**
   * @param given as the option
   */
  public List<Endpoint> endpoints(Optional<String> given, CommandEnvironment commandEnvironment) {
    try {
      List<Endpoint> endpoints =
          new CredentialFiles(commandEnvironment.environment())
              .endpoints(urls(given, commandEnvironment));
      return new CredentialVariables(commandEnvironment.environment())
          .applyTo(endpoints, commandEnvironment.err());
    } catch (IllegalArgumentException wrong) {
      throw usage(wrong);
    }
  }

  /** Whether the user has named no endpoints. */
  public boolean isDefault(Optional<String> given, CommandEnvironment commandEnvironment) {
    return given.isEmpty() && commandEnvironment.environment().getOrDefault(variable, "").isBlank();
  }

  String urls(Optional<String> given, CommandEnvironment commandEnvironment) {
    String environment = commandEnvironment.environment().getOrDefault(variable, "");
    return given.orElse(environment.isBlank() ? local : environment);
  }

  CommandFailedException usage(IllegalArgumentException wrongUrl) {
    return CommandFailedException.usage(
        String.valueOf(wrongUrl.getMessage()),
        "See " + option + " in --help, and " + variable + " in the environment.");
  }
}
