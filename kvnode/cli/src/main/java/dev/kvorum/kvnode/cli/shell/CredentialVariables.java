package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.call.CredentialException;
import dev.kvorum.client.call.CredentialFiles;
import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Reads the credentials that the environment names. No option takes a token: ps shows options. */
public record CredentialVariables(Map<String, String> environment) {

  /** The same endpoints with the credentials. The files of TLS are read only if one needs them. */
  public List<Endpoint> applyTo(List<Endpoint> endpoints) {
    return applyTo(endpoints, System.err);
  }

  /**
   * @param err gets a warning if a file becomes unusable later
   */
  List<Endpoint> applyTo(List<Endpoint> endpoints, PrintStream err) {
    try {
      Credentials credentials =
          new CredentialFiles(environment)
              .load(endpoints, Duration.ZERO, warning -> err.println("kv: " + warning));
      return endpoints.stream().map(endpoint -> endpoint.with(credentials)).toList();
    } catch (CredentialException unusable) {
      throw CommandFailedException.usage(unusable.summary(), unusable.advice());
    }
  }
}
