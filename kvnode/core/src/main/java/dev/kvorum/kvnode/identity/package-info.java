/**
 * A node's identity on disk: its id, its cluster, whether it was removed or suspended, and the last
 * known addresses of its peers.
 */
package dev.kvorum.kvnode.identity;
