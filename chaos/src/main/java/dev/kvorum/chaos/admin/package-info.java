/**
 * Asks nodes on their admin ports for the leaders of shards, for operations under way, and for the
 * permission to stop one ({@code docs/reference/admin-api.md}).
 *
 * <p><b>Enters:</b> addresses of admin ports. <b>Leaves:</b> {@link
 * dev.kvorum.chaos.admin.ClusterResponse}s. Each request blocks for a second or two at most. JSON
 * is read here and nowhere else.
 */
package dev.kvorum.chaos.admin;
