/** The writes that clients ask a shard for, and the ids by which a repeat is recognized. */
package dev.kvorum.kvnode.shard.machine.command;
