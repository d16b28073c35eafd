/**
 * The definition of the admin API, which nodes, {@code kv} and the operator share: its {@link
 * dev.kvorum.client.admin.AdminRoutes}, and the records of their requests and answers. Nothing here
 * sends a request.
 *
 * <p>A component has the name of its JSON member. Members are added, never renamed or removed.
 * Unknown ones are ignored, and phases, states and kinds are strings, so that the answer of a newer
 * node can be read. A member that a node may omit is an {@code Optional}. Ids are decimal strings,
 * since they use all 64 bits and JSON numbers keep 53.
 */
package dev.kvorum.client.admin;
