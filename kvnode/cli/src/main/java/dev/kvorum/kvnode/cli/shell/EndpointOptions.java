package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumBuilder;
import dev.kvorum.client.call.Attempt;
import dev.kvorum.client.call.Call;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.CredentialException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.call.TransportSettings;
import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The nodes and the keyspace that a client verb uses. */
public final class EndpointOptions {

  private static final EndpointSource NODES =
      new EndpointSource("--endpoints", "KVORUM_ENDPOINTS", Endpoint.LOCAL);
  private static final Duration CALL_TIMEOUT_MAX = Duration.ofSeconds(60);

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
    if (keyspace.isEmpty()) {
      throw CommandFailedException.usage("--keyspace is empty", "");
    }
    return keyspace;
  }

  /** A client whose calls fail at once where no node takes a connection. */
  public Kvorum client(CommandEnvironment commandEnvironment) {
    return build(Kvorum.builder().failWhenUnreachable(), timeout, commandEnvironment);
  }

  /** A client whose calls wait for a node that restarts, and may take at least this time. */
  public Kvorum patientClient(CommandEnvironment commandEnvironment, Duration timeoutMin) {
    Duration time = timeout.compareTo(timeoutMin) < 0 ? timeoutMin : timeout;
    return build(Kvorum.builder(), time, commandEnvironment);
  }

  private Kvorum build(
      KvorumBuilder builder, Duration time, CommandEnvironment commandEnvironment) {
    try {
      return builder
          .environment(commandEnvironment.environment())
          .endpoints(NODES.urls(endpoints, commandEnvironment))
          .timeout(ofCall(time))
          .warnings(warning -> commandEnvironment.err().println("kv: " + warning))
          .build();
    } catch (CredentialException unusable) {
      throw CommandFailedException.usage(unusable.summary(), unusable.advice());
    } catch (IllegalArgumentException wrong) {
      throw NODES.usage(wrong);
    }
  }

  /** Sends a request that the Java client has no call for, and repeats it for up to some time. */
  public <T> T send(
      Request request,
      Repetition repetition,
      AnswerReader<T> reader,
      Duration time,
      CommandEnvironment commandEnvironment)
      throws CallFailedException {
    List<Endpoint> nodes = NODES.endpoints(endpoints, commandEnvironment);
    var settings =
        new TransportSettings(nodes, Optional.empty(), 1, TransportSettings.ATTEMPT_TIME, true);
    try (var transport = new Transport(settings);
        Call call = transport.begin(System.nanoTime() + time.toNanos())) {
      Attempt<T> last = call.send(keyspace(), request, repetition, reader);
      if (last.value().isEmpty()) {
        throw new CallFailedException(last.failure().orElseThrow(), RetryRules.Step.NOT_DONE);
      }
      return last.value().get();
    }
  }

  /** For a call with all its attempts. */
  public Duration callTimeout() {
    return ofCall(timeout);
  }

  private static Duration ofCall(Duration time) {
    return time.isZero() || time.compareTo(CALL_TIMEOUT_MAX) > 0 ? CALL_TIMEOUT_MAX : time;
  }

  public boolean hasEndpoints() {
    return endpoints.isPresent();
  }

  /** Whether the environment names other client ports than those of {@code kv local}. */
  public static boolean namesOtherNodes(CommandEnvironment commandEnvironment) {
    String urls = NODES.urls(Optional.empty(), commandEnvironment);
    try {
      return !Endpoint.parseList(Endpoint.LOCAL)
          .containsAll(Endpoint.parseList(urls.replace("localhost", "127.0.0.1")));
    } catch (IllegalArgumentException wrong) {
      throw NODES.usage(wrong);
    }
  }

  public Endpoints endpoints(CommandEnvironment commandEnvironment) {
    return new Endpoints(NODES.endpoints(endpoints, commandEnvironment), timeout);
  }

  /** Fails with one message where no node takes connections, before many requests fail alike. */
  public Endpoints reachableEndpoints(CommandEnvironment commandEnvironment) {
    Endpoints nodes = endpoints(commandEnvironment);
    try {
      PlainTransport.checkReachable(nodes);
      return nodes;
    } catch (Endpoints.NoneReachable nobody) {
      throw unreachable(nobody);
    }
  }

  public static CommandFailedException unreachable(Endpoints.NoneReachable nobody) {
    return new CommandFailedException(ExitCode.FAILED, nobody.summary(), nobody.advice());
  }
}
