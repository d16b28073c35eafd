/**
 * The holder's side of a lock: a key that expires unless it is renewed. Time is counted from when a
 * renewal was sent, since nobody knows when it arrived.
 */
package dev.kvorum.client.lock;
