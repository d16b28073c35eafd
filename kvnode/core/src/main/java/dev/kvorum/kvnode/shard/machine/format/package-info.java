/**
 * How a shard's rows lie in its engine: their keys ({@code EngineKeys}), their kinds ({@code
 * RowKind}) and the values of users. {@code WireBuffer} writes and reads the fields of these and of
 * most other binary formats.
 *
 * <p>These bytes are stored, so each decoder also reads the formats of all earlier releases.
 * Nothing here has state of its own; any thread may use it.
 */
package dev.kvorum.kvnode.shard.machine.format;
