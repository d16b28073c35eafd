/**
 * {@code kv lock}: runs a command while a key that expires is its lock.
 *
 * <p>{@link dev.kvorum.client.Lock} renews the key on its own thread, while the calling thread
 * waits for the command and its workers, and forwards signals to them. The store keeps the key for
 * at least nine tenths of its TTL after a renewal, and the command gets SIGKILL before that has
 * passed. Time is counted from when the renewal was sent, since nobody knows when it arrived. If
 * {@code kv} itself is killed, a {@code Watchdog} in another process sends these signals.
 */
package dev.kvorum.kvnode.cli.lock;
