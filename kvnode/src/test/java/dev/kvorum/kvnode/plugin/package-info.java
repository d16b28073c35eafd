/** Runs {@code kubectl kv salvage} against a stand-in for Kubernetes and the operator. */
package dev.kvorum.kvnode.plugin;
