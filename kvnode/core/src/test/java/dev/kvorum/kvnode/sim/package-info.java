/**
 * The simulation of whole clusters. A seed gives a {@link Scenario}, and {@link Simulation} runs it
 * on one thread. {@code docs/internals/simulation.md} describes it.
 */
package dev.kvorum.kvnode.sim;
