/**
 * {@code kv local}: a cluster of processes on this machine.
 *
 * <p>Its {@link dev.kvorum.kvnode.cli.local.ClusterFolder} has all of its state: {@code
 * cluster.json}, written once and never changed, names the nodes that formed it; {@code local.json}
 * says how its nodes were last started; and each node's folder has its data, its pid file and its
 * log. A node's folder that {@code cluster.json} doesn't name belongs to a node that was added. So
 * every {@code kv local} command can control nodes that another one started, and closing a terminal
 * loses nothing.
 *
 * <p>A start goes through {@link dev.kvorum.kvnode.cli.local.FolderLock}, {@link
 * dev.kvorum.kvnode.cli.local.PreflightChecks} with {@link
 * dev.kvorum.kvnode.cli.local.LocalBootstrap} (the nodes' ids), {@link
 * dev.kvorum.kvnode.cli.local.LocalSession} with {@link dev.kvorum.kvnode.cli.local.NodeStarter},
 * {@link dev.kvorum.kvnode.cli.local.ReadinessWaiter} and {@link
 * dev.kvorum.kvnode.cli.local.ClusterWatcher}. It runs on the thread of the command; only the stop
 * at Ctrl-C runs on a hook of the JVM.
 *
 * <p>Nodes are numbered from 1, like the last digit of their ports; their ordinals begin at 0, as
 * in Kubernetes.
 */
package dev.kvorum.kvnode.cli.local;
