package dev.kvorum.client;

import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.CredentialFiles;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.call.TransportSettings;
import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Collects the settings of a {@link Kvorum}. Where two methods set one thing, the later counts. */
public final class KvorumBuilder {
  private static final String ENDPOINTS = "KVORUM_ENDPOINTS";
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);

  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, String> headers = new LinkedHashMap<>();
  private Optional<Supplier<Map<String, String>>> callHeaders = Optional.empty();
  private Optional<Supplier<String>> token = Optional.empty();
  private Duration timeout = Duration.ofSeconds(10);
  private int connectionsMax = 64;
  private boolean failsWhenUnreachable;
  private Optional<CallListener> listener = Optional.empty();
  private Optional<Executor> executor = Optional.empty();
  private Consumer<String> warnings = ClientLog::warn;

  KvorumBuilder() {
    variables.put(ENDPOINTS, Endpoint.LOCAL);
  }

  /**
   * Takes the settings that these variables have, unless they are blank.
   *
   * <ul>
   *   <li>{@code KVORUM_ENDPOINTS}: {@link #endpoints}, separated by commas
   *   <li>{@code KVORUM_TOKEN_FILE}: {@link #tokenFile}
   *   <li>{@code KVORUM_TOKEN}: the token itself, unless there is a file
   *   <li>{@code KVORUM_CA}: {@link #caFile}
   *   <li>{@code KVORUM_CA_PEM}: the CAs themselves, unless there is a file
   *   <li>{@code KVORUM_TLS_NAME}: {@link #tlsName}
   *   <li>{@code KVORUM_CERT} and {@code KVORUM_KEY}: {@link #certificate}
   * </ul>
   *
   * @param environment such as {@link System#getenv()}
   */
  public KvorumBuilder environment(Map<String, String> environment) {
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      if (variable.getKey().startsWith("KVORUM_") && !variable.getValue().isBlank()) {
        set(variable.getKey(), variable.getValue());
      }
    }
    return this;
  }

  /**
   * Sets the client ports of nodes, or of load balancers before them. The client uses all addresses
   * of a name, so a headless Service is enough. The default is the three nodes of {@code kv local}.
   *
   * @param urls each as {@code https://host:8443}, or several with commas between them. Without a
   *     scheme, an endpoint speaks TLS if a CA, a certificate or a TLS name is set
   */
  public KvorumBuilder endpoints(String... urls) {
    return set(ENDPOINTS, String.join(",", urls));
  }

  /**
   * Sets the file with the user's token. It is read again after 10 s, and when a node rejects the
   * token. While it is missing or incomplete, the last token stays in use.
   */
  public KvorumBuilder tokenFile(Path file) {
    return set(CredentialFiles.TOKEN_FILE, file.toString());
  }

  /**
   * Sets a source of the user's token, in place of a file.
   *
   * @param source is asked for each request, by many threads; it must not block. If it throws for
   *     the first request of a call, the call ends with that exception, and nothing is sent
   */
  public KvorumBuilder token(Supplier<String> source) {
    variables.remove(CredentialFiles.TOKEN_FILE);
    variables.remove(CredentialFiles.TOKEN);
    token = Optional.of(source);
    return this;
  }

  /**
   * Sets the PEM file of the CAs that sign the nodes' certificates; the default is the CAs of the
   * Java runtime. It is read again for a new connection after 10 s, and after a failed handshake.
   */
  public KvorumBuilder caFile(Path file) {
    return set(CredentialFiles.CA, file.toString());
  }

  /** Sets the name that a node's certificate must have. The default is the endpoint's host. */
  public KvorumBuilder tlsName(String name) {
    return set(CredentialFiles.TLS_NAME, name);
  }

  /** Sets the PEM files of the client's own certificate. They are read again as the CAs are. */
  public KvorumBuilder certificate(Path certificateFile, Path keyFile) {
    return set(CredentialFiles.CERT, certificateFile.toString())
        .set(CredentialFiles.KEY, keyFile.toString());
  }

  /**
   * Sets how long a call may take, with all its waiting and its attempts: 10 s by default, at most
   * 60 s. {@link Option#timeout} sets it for one call.
   */
  public KvorumBuilder timeout(Duration timeout) {
    this.timeout = CallSettings.checkTimeout(timeout);
    return this;
  }

  /**
   * Sets how many connections the client opens, to all nodes together: 64 by default. Further calls
   * wait. Each watch and each lock has a connection beside these.
   */
  public KvorumBuilder maxConnections(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a client needs at least 1 connection, not " + count);
    }
    connectionsMax = count;
    return this;
  }

  /**
   * Makes a call fail as soon as no endpoint takes a connection, as suits a command line. By
   * default it keeps trying until its timeout.
   */
  public KvorumBuilder failWhenUnreachable() {
    failsWhenUnreachable = true;
    return this;
  }

  /**
   * Adds a header to each request, such as the key of a gateway or another {@code User-Agent}.
   *
   * @throws IllegalArgumentException for a header that the client sets itself, such as {@code
   *     Authorization}, and for characters beyond printable ASCII
   */
  public KvorumBuilder header(String name, String value) {
    headers.putAll(ApplicationHeaders.check(Map.of(name, value)));
    return this;
  }

  /**
   * Sets a source of further headers for each call, such as a {@code traceparent}. A call that gets
   * any is not joined with others. Watches and locks have only those of {@link #header}.
   *
   * @param source is asked on the caller's thread, before anything is sent. An exception of it ends
   *     the call
   */
  public KvorumBuilder callHeaders(Supplier<Map<String, String>> source) {
    callHeaders = Optional.of(source);
    return this;
  }

  /** Sets the listener that is told of each call, for metrics. */
  public KvorumBuilder listener(CallListener listener) {
    this.listener = Optional.of(listener);
    return this;
  }

  /**
   * Sets the executor that completes the futures of asynchronous calls, and so runs what is chained
   * to them. The default is a pool of daemon threads that all clients share.
   */
  public KvorumBuilder executor(Executor executor) {
    this.executor = Optional.of(executor);
    return this;
  }

  /**
   * Sets who is told when a file of credentials has become unusable, and when a watch lists its
   * keys again. The default is the {@link System.Logger} {@code dev.kvorum.client}.
   */
  public KvorumBuilder warnings(Consumer<String> warnings) {
    this.warnings = Objects.requireNonNull(warnings);
    return this;
  }

  /**
   * Reads the files of credentials and makes the client. It doesn't connect.
   *
   * @throws IllegalArgumentException if an endpoint is no URL, or a file is unusable
   */
  public Kvorum build() {
    var given = new CredentialFiles(Map.copyOf(variables));
    List<Endpoint> endpoints = given.endpoints(variables.getOrDefault(ENDPOINTS, ""));
    Credentials files = given.load(endpoints, RELOAD_INTERVAL, warnings);
    List<Endpoint> withTls = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      withTls.add(
          endpoint.with(new Credentials(files.tls(), Optional.empty(), Map.copyOf(headers))));
    }
    return new Kvorum(
        new Transport(
            new TransportSettings(
                withTls,
                files.token().isPresent() ? files.token() : token,
                connectionsMax,
                TransportSettings.ATTEMPT_TIME,
                failsWhenUnreachable)),
        new CallSettings(
            timeout, listener, executor, callHeaders, ContextLoader.current(), warnings));
  }

  private KvorumBuilder set(String variable, String value) {
    variables.put(variable, Objects.requireNonNull(value));
    return this;
  }
}
