package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.Listener.ListenAddress;
import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.connection.ClientSocket;
import dev.kvorum.kvnode.http.connection.TlsClientSocket;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.system.ListenPort;
import dev.kvorum.kvnode.system.ProcessLimits;
import io.helidon.common.socket.HelidonSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * A node's HTTP ports: one for clients, one for administration, and with TLS one more of each.
 *
 * <pre>{@code
 * curl http://127.0.0.1:8081/kv/default/a
 * curl http://127.0.0.1:9081/admin/status
 * }</pre>
 *
 * <p>To stop without failing a request: call {@link #announceDrain}, wait until load balancers have
 * noticed and leadership has been transferred, then call {@link #drain}.
 */
public final class HttpServers implements AutoCloseable {

  /** For admin requests, which are short, and for clients of a port that was just opened. */
  private static final Duration SHORT_GRACE = Duration.ofMillis(500);

  private final PortServices services;

  /** The plain port comes first in each. */
  private final List<Listener> clients = new ArrayList<>();

  private final List<Listener> admins = new ArrayList<>();

  private HttpServers(PortServices services) {
    this.services = services;
  }

  /**
   * Opens all ports, the plain admin port last. Otherwise that may report the node ready while
   * clients are still refused. Throws {@link ListenPort.UnavailableException} if the machine
   * doesn't give one.
   */
  public static HttpServers start(
      HttpOptions options,
      KeyValueStore store,
      NodeControl node,
      ClusterControl cluster,
      Metrics metrics) {
    var servers = new HttpServers(new PortServices(options, store, node, cluster, metrics));
    try {
      servers.open(options, metrics);
      return servers;
    } catch (RuntimeException e) {
      servers.drain(SHORT_GRACE);
      throw e;
    }
  }

  private void open(HttpOptions options, Metrics metrics) {
    metrics.watch(options.heap());
    Listener.Resources forClients = services.clientResources();
    // With an overdraft of their own the admin ports answer whatever clients hold.
    var forAdmins =
        Listener.Resources.of(options, RequestMemory::new, forClients.usage())
            .with(new AdminKeyRequests(forClients));
    CrossSiteFilter ofClients = CrossSiteFilter.ofClients(options.sites(), services.audit());
    int portsOfEachKind = options.security().tls().isPresent() ? 2 : 1;
    int clientSockets = ProcessLimits.OF_PROCESS.clientConnectionsMax(portsOfEachKind);
    int adminSockets = ProcessLimits.OF_PROCESS.adminConnectionsMax(portsOfEachKind);
    var client =
        new ListenAddress(
            "client", options.host(), options.clientPort(), clientSockets, Optional.empty());
    clients.add(Listener.start(client, ofClients, services.plainClient(), forClients, metrics));
    if (options.security().tls().isPresent()) {
      HttpSecurity.TlsPorts ports = options.security().tls().get();
      var tlsClient =
          new ListenAddress(
              "client-tls",
              options.host(),
              ports.clientPort(),
              clientSockets,
              tls(ports.certificates()::acceptClient));
      clients.add(Listener.start(tlsClient, ofClients, services.tlsClient(), forClients, metrics));
      var tlsAdmin =
          new ListenAddress(
              "admin-tls",
              options.host(),
              ports.adminPort(),
              adminSockets,
              tls(ports.certificates()::acceptAdmin));
      CrossSiteFilter ofTlsAdmin = CrossSiteFilter.ofTlsAdmin(options.sites(), services.audit());
      admins.add(Listener.start(tlsAdmin, ofTlsAdmin, services.tlsAdmin(), forAdmins, metrics));
      metrics.watch(ports.certificates());
    }
    var admin =
        new ListenAddress(
            "admin", options.host(), options.adminPort(), adminSockets, Optional.empty());
    CrossSiteFilter ofAdmin = CrossSiteFilter.ofPlainAdmin(options.sites(), services.audit());
    admins.addFirst(Listener.start(admin, ofAdmin, services.plainAdmin(), forAdmins, metrics));
  }

  private Optional<Function<HelidonSocket, ClientSocket>> tls(Supplier<SSLEngine> engine) {
    return Optional.of(socket -> new TlsClientSocket(socket, engine, services.audit()));
  }

  /** The actual client port. */
  public int clientPort() {
    return clients.getFirst().port();
  }

  /** The actual admin port. */
  public int adminPort() {
    return admins.getFirst().port();
  }

  /** The actual client port with TLS, of a node that has TLS. */
  public int clientTlsPort() {
    return clients.get(1).port();
  }

  /** The actual admin port with TLS, of a node that has TLS. */
  public int adminTlsPort() {
    return admins.get(1).port();
  }

  /**
   * The node reports that it isn't ready, and responses on the client ports carry {@code
   * Connection: close}. Requests are still served.
   */
  public void announceDrain() {
    services.drain();
    clients.forEach(Listener::announceClose);
  }

  /**
   * Stops accepting clients, waits until the requests in flight are answered or the deadline has
   * passed, then closes all ports. A request whose line has been read is answered; no byte of any
   * other is read.
   */
  public Drained drain(Duration deadline) {
    announceDrain();
    int cutOff = close(clients, deadline);
    close(admins, SHORT_GRACE);
    services.close();
    return new Drained(cutOff);
  }

  /** Returns how many requests were cut off. */
  private static int close(List<Listener> listeners, Duration deadline) {
    long end = System.nanoTime() + deadline.toNanos();
    listeners.forEach(Listener::beginClose);
    int cutOff = 0;
    for (Listener listener : listeners) {
      cutOff += listener.awaitClosed(Duration.ofNanos(end - System.nanoTime()));
    }
    return cutOff;
  }

  /**
   * @param cutOff requests still in flight at the deadline; their clients get an error or a broken
   *     connection
   */
  public record Drained(int cutOff) {}

  /** Closes at once and cuts off requests in flight. */
  @Override
  public void close() {
    drain(Duration.ofMillis(1));
  }
}
