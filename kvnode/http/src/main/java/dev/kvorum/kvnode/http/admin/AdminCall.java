package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.webserver.http.ServerRequest;

/**
 * A request for a route, from a caller that has the route's level.
 *
 * @param name the segment that the route's path has in braces, not decoded; "" if there is none
 */
record AdminCall(
    ServerRequest request, Caller caller, String name, QueryParameters query, AuditEntry audit) {}
