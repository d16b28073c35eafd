package dev.kvorum.kvnode.sim.world;

/**
 * A machine's whole disk at one moment, as a snapshot of its volume has it.
 *
 * @param node the id on the disk
 * @param takenAt in true time
 */
public record DiskImage(long node, long takenAt, SimDisk files, EngineFiles engines) {}
