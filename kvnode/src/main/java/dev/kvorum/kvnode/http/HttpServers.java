package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.PathRoutes.Route;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A node's two HTTP ports: one for clients, one for administration.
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

  private final AtomicBoolean draining;
  private final Listener client;
  private final Listener admin;

  private HttpServers(AtomicBoolean draining, Listener client, Listener admin) {
    this.draining = draining;
    this.client = client;
    this.admin = admin;
  }

  /**
   * Opens both ports, the client port first. Otherwise the admin port may report the node ready
   * while clients are still refused. Throws {@link IllegalStateException}, which names the port and
   * what to do, if one is taken.
   */
  public static HttpServers start(
      HttpOptions options,
      KeyValueStore store,
      NodeControl node,
      ClusterControl cluster,
      Metrics metrics) {
    var draining = new AtomicBoolean();
    var clientHealth = new HealthService(node, draining::get, HealthService.Detail.ADMIN_PORT_ONLY);
    var clientRoutes =
        PathRoutes.of(
            new Route("/kv", new KvService(new MeteredStore(store, metrics), options.limits())),
            new Route("/health", clientHealth),
            new Route("/watch", new WatchService(store, options.limits(), draining::get, metrics)),
            new Route(PathRoutes.ROOT, clientHealth::ofRoot));
    var adminHealth = new HealthService(node, draining::get, HealthService.Detail.INCLUDED);
    var adminRoutes =
        PathRoutes.of(
            new Route("/admin", new AdminService(node, cluster)),
            new Route("/health", adminHealth),
            new Route("/metrics", new MetricsService(metrics)),
            new Route(PathRoutes.ROOT, adminHealth::ofRoot));
    Listener client =
        Listener.start(
            new Listener.ListenAddress("client", options.host(), options.clientPort()),
            CrossSiteFilter.ofClients(options.sites()),
            clientRoutes,
            options.limits(),
            metrics);
    try {
      Listener admin =
          Listener.start(
              new Listener.ListenAddress("admin", options.host(), options.adminPort()),
              CrossSiteFilter.ofAdmin(options.sites()),
              adminRoutes,
              options.limits(),
              metrics);
      return new HttpServers(draining, client, admin);
    } catch (RuntimeException e) {
      client.close(SHORT_GRACE);
      throw e;
    }
  }

  /** The actual client port. */
  public int clientPort() {
    return client.port();
  }

  /** The actual admin port. */
  public int adminPort() {
    return admin.port();
  }

  /**
   * The node reports that it isn't ready, and responses on the client port carry {@code Connection:
   * close}. Requests are still served.
   */
  public void announceDrain() {
    draining.set(true);
    client.announceClose();
  }

  /**
   * Stops accepting clients, waits until the requests in flight are answered or the deadline has
   * passed, then closes both ports. A request whose line has been read is answered; no byte of any
   * other is read.
   */
  public Drained drain(Duration deadline) {
    announceDrain();
    int cutOff = client.close(deadline);
    admin.close(SHORT_GRACE);
    return new Drained(cutOff);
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
