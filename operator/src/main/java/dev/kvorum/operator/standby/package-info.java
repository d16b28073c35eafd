/**
 * Carries out KVStandbys. Each gets a Job that runs {@code kv standby follow}; its status comes
 * from that Job and from the cluster's list of standbys. Nothing here deletes a standby or a
 * keyspace, and only {@code spec.action} promotes one. It runs on the framework's threads, one for
 * a resource.
 */
package dev.kvorum.operator.standby;
