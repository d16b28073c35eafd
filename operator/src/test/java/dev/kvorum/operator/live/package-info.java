/**
 * The CRD and the operator against a real API server, with its admission, defaults, controllers and
 * garbage collector. They run only when {@code -Dtest=} names them, as {@code .ci/k3s} does.
 *
 * <p>The server is that of {@code -Dlive.kubeconfig=}, or k3s in a container ({@link
 * dev.kvorum.operator.live.K3s}), whose image {@link dev.kvorum.operator.K3sContainers} chooses.
 * Without a container engine these tests are skipped with that reason. The operator runs in the
 * tests' JVM with the configuration of {@code Main}, through a proxy that can fail ({@link
 * dev.kvorum.operator.FlakyConnection}).
 *
 * <p>No node runs here: {@link dev.kvorum.operator.live.FakeKubelet} reports the pods of the
 * StatefulSet controller as running, and {@link dev.kvorum.operator.live.FakeNodes} answers on
 * their admin ports in the format of the nodes' golden files. The end-to-end suites test real
 * nodes.
 */
package dev.kvorum.operator.live;
