package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.admission.ConnectionMemory;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.clock.TimeAway;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.http.connection.AcceptQueue;
import dev.kvorum.kvnode.http.connection.ClientSocket;
import dev.kvorum.kvnode.http.connection.Connections;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import dev.kvorum.kvnode.system.ListenPort;
import dev.kvorum.kvnode.system.RepeatedTask;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.SocketOptions;
import io.helidon.webserver.ErrorHandling;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.HttpRouting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One HTTP port with its service. Each port is a separate Helidon server, so that one can be closed
 * while the other still serves.
 */
final class Listener {

  /**
   * Disables two timeouts of Helidon: the deadline of {@link #awaitClosed} ends a drain, and {@link
   * Connections#closeStalled} closes idle connections, as Helidon never interrupts one that waits
   * for the rest of a body.
   */
  private static final Duration NO_END = Duration.ofDays(1);

  /** Time for interrupted requests to end after the deadline. */
  private static final Duration CUT_OFF_GRACE = Duration.ofSeconds(1);

  private final Connections connections;
  private final List<RepeatedTask> checks;
  private final Thread stop;

  /** Stored here, since Helidon no longer knows it once stopped. */
  private final int port;

  private final String name;
  private final AcceptLoop acceptLoop;
  private volatile boolean closing;

  private Listener(String name, Connections connections, WebServer server, Metrics metrics) {
    this.name = name;
    this.connections = connections;
    acceptLoop = new AcceptLoop(server);
    checks =
        List.of(
            new RepeatedTask(
                Thread.ofVirtual().name("http-stalls-" + name).factory(),
                connections.stallCheckInterval(),
                () -> metrics.stalledRequests(connections.closeStalled())),
            new RepeatedTask(
                Thread.ofVirtual().name("http-watch-" + name).factory(),
                Connections.SPARE_CHECK_INTERVAL,
                this::watch));
    this.port = server.port();
    stop = Thread.ofVirtual().name("http-stop").unstarted(server::stop);
  }

  /**
   * @param name for threads, logs and metrics
   * @param socketsMax the port's part of the files that the process may open
   * @param tls makes the socket of a connection; empty for a port without TLS
   */
  record ListenAddress(
      String name,
      String host,
      int port,
      int socketsMax,
      Optional<Function<HelidonSocket, ClientSocket>> tls) {}

  /**
   * The limits of a port, and the memory that it shares with others.
   *
   * @param keys the separate limits of {@code /kv}; empty for a client port
   */
  record Resources(
      HttpLimits limits,
      HeapBudget heap,
      RequestMemory memory,
      NodeUsage usage,
      TimeAway away,
      Optional<AdminKeyRequests> keys) {
    static Resources of(
        HttpOptions options, Function<HeapBudget, RequestMemory> memory, NodeUsage usage) {
      return new Resources(
          options.limits(),
          options.heap(),
          memory.apply(options.heap()),
          usage,
          options.away(),
          Optional.empty());
    }

    Resources with(AdminKeyRequests adminKeys) {
      return new Resources(limits, heap, memory, usage, away, Optional.of(adminKeys));
    }

    /** A new phase for responses. */
    ValueMemory responseMemory() {
      // Helidon copies a body.
      return memory.phase("answer-bytes", limits.requests().largeBytesMax(), 2);
    }
  }

  static Listener start(
      ListenAddress listenAddress,
      CrossSiteFilter guard,
      Service service,
      Resources resources,
      Metrics metrics) {
    refuseUnavailable(listenAddress);
    HttpLimits limits = resources.limits();
    var memory =
        new ConnectionMemory(
            resources.heap(),
            listenAddress.tls().isPresent()
                ? ConnectionMemory.TLS_BYTES
                : ConnectionMemory.PLAIN_BYTES,
            limits.requests().connectionsMax(),
            listenAddress.socketsMax());
    var connections =
        new Connections(
            limits.timeouts(),
            listenAddress.tls().orElse(ClientSocket.Plain::new),
            memory,
            metrics.refusals(),
            resources.usage()::addRefusedConnection,
            resources.away());
    var httpRequestHandler = new HttpRequestHandler(guard, service, metrics, resources);
    var server =
        WebServer.builder()
            .host(listenAddress.host())
            .port(listenAddress.port())
            .shutdownHook(false) // NodeServer decides in which order the parts of a node stop
            .shutdownGracePeriod(NO_END)
            .protocolsDiscoverServices(
                false) // with one selector a connection is known before its first byte
            .addConnectionSelector(connections)
            .useNio(false) // its socket has one buffer of 8 KiB instead of two
            .connectionOptions(
                SocketOptions.builder().tcpNoDelay(true).readTimeout(Duration.ZERO).build())
            .backlog(AcceptQueue.LENGTH)
            .maxTcpConnections(memory.connectionsMax())
            .maxPayloadSize(HttpLimits.DISCARD_BYTES_MAX)
            .idleConnectionTimeout(NO_END)
            .directHandlers(new MalformedRequests(guard, limits, metrics).forAllEvents())
            .errorHandling(ErrorHandling.builder().includeEntity(true).build())
            .routing(HttpRouting.builder().any(httpRequestHandler))
            .build()
            .start();
    if (!server.isRunning()) {
      throw new IllegalStateException(
          "The port for "
              + listenAddress.name()
              + " requests could not be opened: see the log above");
    }
    metrics.watch(connections, listenAddress.name());
    var listener = new Listener(listenAddress.name(), connections, server, metrics);
    listener.checks.forEach(RepeatedTask::start);
    return listener;
  }

  private void watch() {
    // The order matters: a stop sets "closing" before it ends the loop.
    if (acceptLoop.hasEnded() && !closing) {
      throw new IllegalStateException(
          "%s-port %d has closed after an error, which the log has above".formatted(name, port));
    }
    connections.freeSparePlaces();
    connections.closeOutdated();
  }

  int port() {
    return port;
  }

  /** From now on each response closes its connection, so that clients reconnect to other nodes. */
  void announceClose() {
    connections.drain();
  }

  /** Stops accepting connections; {@link #awaitClosed} has to follow. */
  void beginClose() {
    closing = true;
    connections.close();
    if (stop.getState() == Thread.State.NEW) {
      stop.start();
    }
  }

  /** Waits for requests in flight until the deadline, and returns how many were cut off then. */
  int awaitClosed(Duration deadline) {
    try {
      if (stop.join(deadline)) {
        return 0;
      }
      int cutOff = connections.inFlight();
      connections.cutOff();
      stop.join(CUT_OFF_GRACE);
      return cutOff;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      connections.cutOff();
      return connections.inFlight();
    } finally {
      checks.forEach(RepeatedTask::stop);
    }
  }

  /**
   * Checks first, as Helidon only logs a taken port with a stack trace and continues without it.
   */
  private static void refuseUnavailable(ListenAddress address) {
    try {
      new ListenPort(address.name() + "-port", address.host(), address.port()).open().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
