/** Judgments of the cluster's state, for the status. */
package dev.kvorum.kvnode.meta.status;
