/**
 * The copier of a standby: it brings the changes of a source keyspace to a standby in rounds, and
 * carries out a planned switch. It runs in {@code kv standby follow}, and in no node. It reaches
 * both clusters through a {@code Site}, and keeps nothing on disk: each step follows from the two
 * maps. {@code docs/internals/standbys.md} explains the protocol.
 */
package dev.kvorum.kvnode.standby;
