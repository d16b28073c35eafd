/**
 * The budget of a node's heap. Everything that grows with shards, keys or clients reserves from it
 * before it allocates. It also knows what each tenant holds. Any thread may use it.
 */
package dev.kvorum.kvnode.heap;
