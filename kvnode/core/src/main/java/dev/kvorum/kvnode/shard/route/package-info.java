/**
 * From a request to the replica that can serve it.
 *
 * <p>Requests enter by {@link dev.kvorum.kvnode.shard.route.KeyValueStore} from clients, by {@link
 * dev.kvorum.kvnode.shard.route.ForwardHandler} from other nodes, and by {@link
 * dev.kvorum.kvnode.shard.route.NodeControl} from operators. Each gets an outcome by its deadline.
 *
 * <p>The cluster map gives the shard to ask, and may be outdated: the shard's own state decides
 * whether it owns a key, when a command is applied and after an engine was read. If a key has
 * moved, the request goes on to its new shard, within its deadline. A write that may have been
 * applied is repeated only if it has an idempotency key or a writer, or if the log shows that it
 * was not applied.
 *
 * <p>Threads: each request has a virtual thread, which waits for the outcome. The connections'
 * threads call {@code MessageDispatcher}, and {@link dev.kvorum.kvnode.shard.route.DeadlineWatch}
 * has its own.
 */
package dev.kvorum.kvnode.shard.route;
