/**
 * Counts the requests for keys by user, keyspace and key, leads them through the rate limits and
 * the throttle of the package {@code admission}, and logs writes. It runs on the threads of the
 * requests, except for {@code kvorum-write-log}. Clients can't make any of it grow.
 */
package dev.kvorum.kvnode.http.usage;
