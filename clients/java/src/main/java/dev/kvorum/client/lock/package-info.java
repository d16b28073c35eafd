/**
 * The clock of a lock's holder, without thread or socket, so that the simulation drives it too.
 * Time is counted from when a renewal was sent, since nobody knows when it arrived. This package is
 * internal: its API may change.
 */
package dev.kvorum.client.lock;
