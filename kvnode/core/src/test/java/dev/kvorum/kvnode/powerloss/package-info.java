/**
 * Simulates power cuts for real processes and files: a library that is preloaded into a process
 * ({@code src/test/c/powerloss.c}) records the unsynced changes, and {@link
 * dev.kvorum.kvnode.powerloss.PowerLoss} undoes them after the process was killed.
 */
package dev.kvorum.kvnode.powerloss;
