/** What a shard answers to writes, reads, scans and watches. */
package dev.kvorum.kvnode.shard.machine.result;
