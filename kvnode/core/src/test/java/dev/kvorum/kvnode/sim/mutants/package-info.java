/**
 * Bugs that are put into the production code on purpose, and the search for seeds that find them.
 */
package dev.kvorum.kvnode.sim.mutants;
