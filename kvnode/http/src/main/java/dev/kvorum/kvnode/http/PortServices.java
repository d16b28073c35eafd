package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.admission.ProcessorThrottle;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.UserRateLimits;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.PathRoutes.Route;
import dev.kvorum.kvnode.http.admin.AdminService;
import dev.kvorum.kvnode.http.admin.HealthService;
import dev.kvorum.kvnode.http.auth.Authenticator;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.AuditLog;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.Service;
import dev.kvorum.kvnode.http.console.ConsoleFiles;
import dev.kvorum.kvnode.http.console.ConsoleService;
import dev.kvorum.kvnode.http.kv.AwaitedRestore;
import dev.kvorum.kvnode.http.kv.KvPath;
import dev.kvorum.kvnode.http.kv.KvService;
import dev.kvorum.kvnode.http.kv.RoutesService;
import dev.kvorum.kvnode.http.kv.ServedElsewhere;
import dev.kvorum.kvnode.http.kv.UsageFilter;
import dev.kvorum.kvnode.http.kv.WaitService;
import dev.kvorum.kvnode.http.kv.WatchService;
import dev.kvorum.kvnode.http.metrics.MeteredStore;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.metrics.MetricsService;
import dev.kvorum.kvnode.http.usage.Accounting;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import dev.kvorum.kvnode.http.usage.WriteLog;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The services on each of a node's ports. Only {@code /health}, {@code /metrics}, {@code
 * /openapi.json} and the console's files pass no gate.
 */
final class PortServices {

  private static final HttpResponse CLIENTS_NEED_TLS =
      Problems.answer(
          ProblemType.TLS_REQUIRED,
          "Nothing was done. This port serves /health only: use https:// and the TLS port, which is"
              + " 8443 unless client-tls-port says otherwise.");
  private static final HttpResponse ADMIN_NEEDS_TLS =
      Problems.answer(
          ProblemType.PATH_NOT_FOUND,
          "This port serves /health and /metrics only. /admin needs https:// and the TLS port, which"
              + " is 9443 unless admin-tls-port says otherwise.");
  private static final HttpResponse ADMIN_KEYS_NEED_TLS =
      Problems.answer(
          ProblemType.TLS_REQUIRED,
          "Nothing was done. This port serves no keys: use 'kv console', or https:// and the TLS port,"
              + " which is 9443 unless admin-tls-port says otherwise.");

  private final AtomicBoolean draining = new AtomicBoolean();
  private final AuditLog audit = new AuditLog();
  private final HttpSecurity security;
  private final Gate gate;
  private final WriteLog writeLog;
  private final Listener.Resources clientResources;
  private final WaitService waits;
  private final Service keys;
  private final Service watches;
  private final Service openApi;
  private final Service console;
  private final Gate.Guarded admin;
  private final Service metricsService;
  private final HealthService clientHealth;
  private final HealthService adminHealth;

  PortServices(
      HttpOptions options,
      KeyValueStore store,
      NodeControl node,
      ClusterControl cluster,
      Metrics metrics) {
    security = options.security();
    var authenticator =
        new Authenticator(
            cluster::state,
            security.certificates(),
            () -> Instant.ofEpochMilli(cluster.credentialsMillis()));
    gate = new Gate(security.access(), authenticator, audit, metrics);
    Clock clock = cluster.overview().clock();
    var usage = new NodeUsage(clock, cluster::state, options.heap()::holdings);
    clientResources = Listener.Resources.of(options, RequestMemory::ofClients, usage);
    var throttle = new ProcessorThrottle(options.sharing());
    metrics.watchUsers(usage::totals, throttle::throttledUsers);
    writeLog = new WriteLog(options.tracing().writeLog(), clock, metrics::writeLogDropped);

    var filter =
        new UsageFilter(
            new Accounting(
                usage,
                new UserRateLimits(clock, cluster::state),
                throttle,
                writeLog,
                metrics.refusals()));
    waits = new WaitService(store, options.heap(), metrics);
    Gate.Guarded kv =
        KvService.of(
            new MeteredStore(store, metrics),
            cluster::state,
            options,
            clientResources.memory(),
            waits,
            metrics);
    keys =
        new AwaitedRestore(
            cluster::state,
            new ServedElsewhere(
                cluster::state,
                KvPath.ROOT,
                gate.guard(filter.ofKeys(new RoutesService(node, options.limits(), kv)))));
    var watch = new WatchService(store, options.heap(), draining::get, metrics);
    watches =
        new AwaitedRestore(
            cluster::state,
            new ServedElsewhere(
                cluster::state, "/watch/", gate.guard(filter.ofWatches(watch, draining::get))));
    admin = filter.ofAdmin(new AdminService(node, cluster, options, audit, metrics, usage));
    metricsService = filter.ofPublic("/metrics", new MetricsService(metrics));
    openApi = filter.ofPublic(OpenApiService.PATH, new OpenApiService());
    console = filter.ofPublic(ConsoleService.PATH, new ConsoleService(ConsoleFiles::bundled));
    clientHealth =
        new HealthService(
            node, cluster::state, draining::get, HealthService.Detail.ADMIN_PORT_ONLY);
    adminHealth =
        new HealthService(node, cluster::state, draining::get, HealthService.Detail.INCLUDED);
  }

  Listener.Resources clientResources() {
    return clientResources;
  }

  AuditLog audit() {
    return audit;
  }

  /** From now on the node is not ready, and watches and waits end. */
  void drain() {
    draining.set(true);
    waits.drain();
  }

  /** Comes after the last request. */
  void close() {
    writeLog.close();
  }

  Service plainClient() {
    return security.requiresTlsOfClients()
        ? client(_ -> CLIENTS_NEED_TLS, _ -> CLIENTS_NEED_TLS, _ -> CLIENTS_NEED_TLS)
        : tlsClient();
  }

  Service tlsClient() {
    return client(keys, watches, openApi);
  }

  Service plainAdmin() {
    if (security.requiresTlsOfClients()) {
      Gate.Guarded withoutRows =
          (request, caller) -> {
            caller.markPlainPort();
            return admin.answer(request, caller);
          };
      return admin(gate.guardPlain(withoutRows, ADMIN_NEEDS_TLS), _ -> ADMIN_KEYS_NEED_TLS);
    }
    // The outer gate only closes the port where access is enforced: keys have a gate of their own.
    Service plainKeys = gate.guardPlain((request, _) -> keys.answer(request), ADMIN_KEYS_NEED_TLS);
    return admin(gate.guardPlain(admin, ADMIN_NEEDS_TLS), plainKeys);
  }

  Service tlsAdmin() {
    return admin(gate.guard(admin), keys);
  }

  private Service client(Service kv, Service watch, Service document) {
    return PathRoutes.of(
        new Route("/kv", kv),
        new Route("/health", clientHealth),
        new Route("/watch", watch),
        new Route(OpenApiService.PATH, document),
        new Route(PathRoutes.ROOT, clientHealth::ofRoot));
  }

  private Service admin(Service service, Service kv) {
    return PathRoutes.of(
        new Route("/admin", service),
        new Route("/health", adminHealth),
        new Route("/metrics", metricsService),
        new Route(ConsoleService.PATH, console),
        new Route("/kv", kv),
        new Route(PathRoutes.ROOT, ConsoleService.redirectingBrowsers(adminHealth::ofRoot)));
  }
}
