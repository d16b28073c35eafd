/**
 * The node's metrics for Prometheus. Any thread may count; the collectors read the node's status on
 * the thread of a scrape. Only this package imports Prometheus' client library.
 */
package dev.kvorum.kvnode.http.metrics;
