/**
 * Tests whole clusters on a real Kubernetes, which {@code KUBECONFIG} names; {@code .ci/e2e} runs
 * them. Only {@link dev.kvorum.operator.e2e.K3sClusterTest} starts a Kubernetes of its own.
 *
 * <p>A suite is a class with the tags {@code e2e} and its own name. Each of its tests gets a {@link
 * dev.kvorum.operator.e2e.TestCluster}, a resource in a namespace of its own, which {@link
 * dev.kvorum.operator.e2e.EndToEnd} creates and deletes, and describes if the test fails. Meanwhile
 * {@link dev.kvorum.operator.e2e.Clients} write and read through the ingress without retries, and
 * their history is checked.
 *
 * <p>Correctness is asserted. Durations are printed beside their targets, since only a quiet
 * machine can meet them. Tests wait for conditions, not for fixed times, with deadlines far above
 * the usual duration.
 */
package dev.kvorum.operator.e2e;
