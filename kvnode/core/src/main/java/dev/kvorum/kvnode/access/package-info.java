/**
 * Users, their tokens and their rights.
 *
 * <p>{@link dev.kvorum.kvnode.access.AccessState} is what meta stores, so every node has it. {@link
 * dev.kvorum.kvnode.access.AccessRules} finds the {@link dev.kvorum.kvnode.access.Principal} of a
 * {@link dev.kvorum.kvnode.access.Token}, and the principal says what its requests may do. {@code
 * http} asks, at the node that the client has reached.
 *
 * <p>No clock, no thread and no I/O: time and randomness are passed in. Everything is a value.
 */
@NullMarked
package dev.kvorum.kvnode.access;

import org.jspecify.annotations.NullMarked;
