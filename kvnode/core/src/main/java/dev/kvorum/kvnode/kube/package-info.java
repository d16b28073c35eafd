/**
 * Discovery in Kubernetes: the addresses of a node's peers, and the bootstrap record of its
 * cluster. Only this package uses the Fabric8 client.
 *
 * <p>The input is the name of a cluster ({@link dev.kvorum.kvnode.kube.KubeCluster}). The output is
 * address hints, which callers verify, and a record, which only a node with an empty disk uses. No
 * failure here may stop or block a node: a dead API server, a missing permission or a wrong
 * namespace is logged once, shown in the node's status as long as it lasts, and retried.
 *
 * <p>The thread {@code kvorum-discovery} calls the API, and {@code kvorum-discovery-name} resolves
 * the Service until the first result; the client has its own threads for connections. All other
 * threads read the last result and never wait.
 */
package dev.kvorum.kvnode.kube;
