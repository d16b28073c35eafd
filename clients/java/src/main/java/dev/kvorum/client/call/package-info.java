/**
 * Carries the calls of the public API: connections, credentials, writers and retries. This package
 * is internal: its API may change.
 *
 * <p>A {@link dev.kvorum.client.call.Transport} takes a request and returns a node's result, or
 * says whether the request may have been carried out. {@link dev.kvorum.client.call.RetryRules}
 * makes the decisions, without clock or socket. The calling thread does all the work; only the
 * routes of {@link dev.kvorum.client.call.Leaders} are refreshed by a thread of their own.
 */
package dev.kvorum.client.call;
