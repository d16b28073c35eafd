/**
 * The budget of a node's heap. Everything that grows with shards, keys or clients reserves from it
 * before it allocates. Any thread may use it; it depends on no other package.
 */
package dev.kvorum.kvnode.heap;
