package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.admission.Sharing;
import dev.kvorum.kvnode.clock.TimeAway;
import dev.kvorum.kvnode.heap.HeapBudget;

/**
 * The addresses of the listeners, their limits and their protection.
 *
 * @param host address to listen on: a name, an IPv4 or an IPv6 address
 * @param clientPort serves {@code /kv}; 0 for any free port
 * @param adminPort serves {@code /admin}, {@code /metrics} and the probes; 0 for any free port
 * @param sites whose pages may call the ports through a browser
 * @param limits of each port
 * @param heap of the node, from which all ports reserve
 * @param sharing says whether several users share the node
 * @param away says which connections are older than a long absence of the node
 */
public record HttpOptions(
    String host,
    int clientPort,
    int adminPort,
    AllowedSites sites,
    HttpLimits limits,
    HttpSecurity security,
    HeapBudget heap,
    HttpTracing tracing,
    Sharing sharing,
    TimeAway away) {

  public HttpOptions(
      String host,
      int clientPort,
      int adminPort,
      AllowedSites sites,
      HttpLimits limits,
      HttpSecurity security,
      HeapBudget heap) {
    this(
        host,
        clientPort,
        adminPort,
        sites,
        limits,
        security,
        heap,
        HttpTracing.none(),
        new Sharing(System.nanoTime()),
        TimeAway.NONE);
  }

  /** Loopback and any free ports: for tests, and for several nodes on one machine. */
  public static HttpOptions onAnyPort() {
    return new HttpOptions(
        "127.0.0.1",
        0,
        0,
        AllowedSites.DEFAULT,
        HttpLimits.DEFAULT,
        HttpSecurity.OPEN,
        HeapBudget.ofThisJvm());
  }

  public HttpOptions with(HttpLimits other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, other, security, heap, tracing, sharing, away);
  }

  public HttpOptions with(HttpSecurity other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, limits, other, heap, tracing, sharing, away);
  }

  public HttpOptions with(HeapBudget other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, limits, security, other, tracing, sharing, away);
  }

  public HttpOptions with(HttpTracing other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, limits, security, heap, other, sharing, away);
  }

  public HttpOptions with(Sharing other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, limits, security, heap, tracing, other, away);
  }

  public HttpOptions with(TimeAway other) {
    return new HttpOptions(
        host, clientPort, adminPort, sites, limits, security, heap, tracing, sharing, other);
  }
}
