/**
 * Carries the calls of the public API: connections, credentials, writers and retries. This package
 * is internal: its API may change.
 *
 * <p>A {@link dev.kvorum.client.call.Transport} takes a request and returns a node's result, or
 * says whether the request may have been carried out. {@link dev.kvorum.client.call.RetryRules}
 * makes the decisions, without clock or socket. The calling thread does all the work.
 */
package dev.kvorum.client.call;
