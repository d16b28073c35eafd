/**
 * The answers of the admin API as records, which {@link dev.kvorum.client.admin.AdminJson} reads
 * from JSON. Nothing here sends a request: {@code kv} and the operator have their own transports.
 *
 * <p>A component has the name of its JSON member. Unknown members are ignored, and phases, states
 * and kinds are strings, so that the answer of a newer node can be read. A member that a node may
 * omit is an {@code Optional}, unless "", 0, false or an empty list means the same. Ids are decimal
 * strings of 64 bits without a sign.
 */
package dev.kvorum.client.admin;
