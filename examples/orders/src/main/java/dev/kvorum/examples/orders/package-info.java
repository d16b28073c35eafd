/** A shop that never sells more than it has. */
package dev.kvorum.examples.orders;
