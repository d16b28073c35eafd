/**
 * The simulated machines: clocks, threads, disks and the network, on which production nodes run.
 */
package dev.kvorum.kvnode.sim.world;
