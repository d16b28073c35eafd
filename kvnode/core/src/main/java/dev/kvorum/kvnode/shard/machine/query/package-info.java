/**
 * What clients ask a shard to read: scans, changes for watches, and how fresh an answer must be.
 * All types are immutable.
 */
package dev.kvorum.kvnode.shard.machine.query;
