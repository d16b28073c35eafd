package dev.kvorum.chaos.run;

/** What clients send. */
public enum Workload {
  /** Gets, puts and deletes of single keys. */
  REGISTERS,
  /** Atomic batches of gets, checks and conditional puts, and some of these for single keys. */
  TRANSACTIONS
}
