/**
 * Finds the shard of a key and the node that leads it, without clock, socket or thread. This
 * package is internal: its API may change.
 */
package dev.kvorum.client.route;
