package dev.kvorum.kvnode.sim;

/** Seeds that are known to pass: if one fails, the change under test is the cause. */
final class KnownSeeds {

  /** The seeds of each kind: from 1 to this. */
  static final int COUNT = 200;

  /** The simulated time of each seed. */
  static final int SECONDS = 10;

  private KnownSeeds() {}

  /** Exits with 1 if a seed fails. */
  public static void main(String[] args) {
    try {
      for (Scenario.Kind kind : Scenario.Kind.values()) {
        SimulationTest.runs(kind, 1, COUNT, SECONDS);
      }
    } catch (RuntimeException | AssertionError e) {
      e.printStackTrace(System.out);
      System.exit(1);
    }
  }
}
