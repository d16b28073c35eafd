/** The faults of a run, its upgrades, and the drills at its end. */
package dev.kvorum.kvnode.sim.faults;
