/**
 * What all services share: responses, problems, parameters, limits, the memory of requests, and the
 * audit log. It uses no other package of {@code http}.
 */
package dev.kvorum.kvnode.http.common;
