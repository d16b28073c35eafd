/**
 * Has the JVM compile the request path of a restarted node before clients come. It sends requests
 * to a scratch cluster in the node's process, which shares the code with the node, but no data,
 * port, metric or log.
 *
 * <p>{@link dev.kvorum.kvnode.warmup.WarmUp} decides on the thread {@code kvorum-warm-up} whether
 * it begins and when it ends. The thread {@code kvorum-scratch} starts and removes the scratch
 * cluster; a virtual thread for each connection sends the requests.
 */
package dev.kvorum.kvnode.warmup;
