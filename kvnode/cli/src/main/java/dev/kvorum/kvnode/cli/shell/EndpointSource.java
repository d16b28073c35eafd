package dev.kvorum.kvnode.cli.shell;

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
    Optional<String> environment =
        Optional.ofNullable(commandEnvironment.environment().get(variable))
            .filter(urls -> !urls.isBlank());
    try {
      return new CredentialVariables(commandEnvironment.environment())
          .applyTo(
              Endpoint.parseList(given.or(() -> environment).orElse(local)),
              commandEnvironment.err());
    } catch (IllegalArgumentException wrong) {
      throw CommandFailedException.usage(
          String.valueOf(wrong.getMessage()),
          "See " + option + " in --help, and " + variable + " in the environment.");
    }
  }
}
