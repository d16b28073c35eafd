/** The histories of a run, and the invariants that they must keep. */
package dev.kvorum.kvnode.sim.checkers;
