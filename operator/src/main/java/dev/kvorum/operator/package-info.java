/**
 * The operator: it reconciles the clusters that {@code KVCluster} resources describe. This page is
 * the manual.
 *
 * <ol>
 *   <li>{@code api}: the custom resource, from which the CRD is generated.
 *   <li>{@code observe}: reads the state of a cluster from the API server and the nodes' admin
 *       ports.
 *   <li>{@code plan}: compares desired and observed state, and returns the next step or a reason to
 *       wait. Pure.
 *   <li>{@code model}: builds Kubernetes objects from the resource. Pure.
 *   <li>{@code reconcile}: executes the step, and writes status and Events.
 *   <li>{@code tls}: checks, issues and renews the nodes' certificate.
 *   <li>{@code keyspace}, {@code user}, {@code restore}, {@code standby}: the reconcilers of the
 *       other resources.
 * </ol>
 *
 * <p>A running cluster doesn't need the operator. The operator holds no state: its journal is in
 * annotations of the bootstrap record, and each reconciliation reads everything else again.
 */
package dev.kvorum.operator;
