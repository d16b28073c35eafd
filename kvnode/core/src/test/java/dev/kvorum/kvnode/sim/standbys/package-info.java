/**
 * Two clusters with a standby: the seeds of the kind {@code MIRRORED}, a sweep of faults, and
 * directed tests.
 */
package dev.kvorum.kvnode.sim.standbys;
