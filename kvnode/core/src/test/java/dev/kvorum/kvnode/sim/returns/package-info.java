/** The seeds of the kind {@code RETURNED}, in which nodes come back from the past. */
package dev.kvorum.kvnode.sim.returns;
