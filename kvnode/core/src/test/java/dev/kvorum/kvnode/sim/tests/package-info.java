/** Tests that control a simulated cluster step by step, without random faults. */
package dev.kvorum.kvnode.sim.tests;
