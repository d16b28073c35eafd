/**
 * Decides the next step from the observed cluster to the desired one: {@link
 * dev.kvorum.kvnode.meta.balance.Balancer}. Pure: from a {@link
 * dev.kvorum.kvnode.meta.ClusterState} and a {@link
 * dev.kvorum.kvnode.meta.balance.ClusterObservation} it makes one {@link
 * dev.kvorum.kvnode.meta.balance.BalancerStep} and a list of what is blocked, and always the same
 * ones from the same input.
 *
 * <p>Each concern is a class, which gives a step or none. While nothing changes, it gives the same
 * step again.
 */
package dev.kvorum.kvnode.meta.balance;
