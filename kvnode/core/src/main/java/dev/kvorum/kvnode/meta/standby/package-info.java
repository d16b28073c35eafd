/**
 * What meta knows of standbys and of their sources, as values in the map. The commands that change
 * them are in {@code meta}, and {@code docs/internals/standbys.md} explains the protocol.
 */
package dev.kvorum.kvnode.meta.standby;
