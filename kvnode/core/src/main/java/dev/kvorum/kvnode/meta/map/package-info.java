/**
 * A node's own copy of the cluster's state. Every node derives the first state from the {@link
 * dev.kvorum.kvnode.meta.map.BootstrapRecord}. {@link dev.kvorum.kvnode.meta.map.ClusterMap} takes
 * each newer state, and answers the lookups of requests on any thread. {@link
 * dev.kvorum.kvnode.meta.map.MetaFile} keeps a value on the node's disk, and blocks while it does.
 *
 * <p>Nothing here changes the state: only meta's commands do.
 */
package dev.kvorum.kvnode.meta.map;
