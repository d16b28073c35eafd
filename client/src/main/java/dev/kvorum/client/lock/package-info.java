/**
 * The holder's side of a lock: a key that expires unless it is renewed. Time is counted from when a
 * renewal was sent, since nobody knows when it arrived.
 *
 * <p>{@link dev.kvorum.client.lock.LockWaiter} takes the lock on the calling thread, and its {@link
 * dev.kvorum.client.lock.Lease} renews it on a daemon thread. Nothing here prints.
 */
package dev.kvorum.client.lock;
