/** The simulated applications and administrators. Each checks the answers that it gets. */
package dev.kvorum.kvnode.sim.clients;
