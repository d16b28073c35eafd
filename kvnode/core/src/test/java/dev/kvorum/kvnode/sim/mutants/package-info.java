/**
 * Bugs that are put into the production code on purpose, and the seeds and tests that find them.
 */
package dev.kvorum.kvnode.sim.mutants;
