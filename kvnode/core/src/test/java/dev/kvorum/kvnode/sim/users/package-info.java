/**
 * The heavy and the light user of a {@code SHARED} seed, and the floods in which they compete for a
 * node. This package knows the node's limits only by their effects on requests.
 */
package dev.kvorum.kvnode.sim.users;
