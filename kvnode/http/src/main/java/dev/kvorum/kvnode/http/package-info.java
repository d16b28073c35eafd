/**
 * The HTTP API: parses requests, calls the store or the cluster's control, and maps the outcome. It
 * makes no decisions of its own.
 *
 * <p>Requests enter on two ports, or four with TLS ({@code PortServices}). A {@link
 * dev.kvorum.kvnode.http.common.Service} turns each into calls of {@link
 * dev.kvorum.kvnode.shard.route.KeyValueStore} or {@link dev.kvorum.kvnode.shard.route.NodeControl}
 * and returns an {@link dev.kvorum.kvnode.http.common.HttpResponse}, which {@link
 * dev.kvorum.kvnode.http.HttpRequestHandler} sends. A PUT passes {@code RequestStream} (its bytes,
 * before Helidon parses them), {@code Connections} (counts it), {@code HttpRequestHandler}, {@code
 * CrossSiteFilter} (refuses web pages of other sites), {@code PathRoutes}, {@code Gate} (finds the
 * user), {@code KvService} (checks its right), {@code KeyValueStore}, {@code OutcomeResponses} (the
 * one switch from outcome to status) and {@code HttpExchange} (sends the response).
 *
 * <p>Each request runs on the virtual thread of its connection, which Helidon starts, and may
 * block. One more thread per port closes the connections of stalled clients ({@code
 * ClientStallTimer}). Only this package and those below it import Helidon. Each of them uses only
 * later ones: {@code admin}, {@code overview}, {@code console}, {@code kv}, {@code auth}, {@code
 * metrics}, {@code connection}, {@code common}. docs/reference/http.md, docs/reference/admin-api.md
 * and docs/reference/metrics.md document the API; tests compare them with this package.
 */
package dev.kvorum.kvnode.http;
