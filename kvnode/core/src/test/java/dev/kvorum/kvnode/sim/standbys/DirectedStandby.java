package dev.kvorum.kvnode.sim.standbys;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.status.StandbyStatus;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import org.junit.jupiter.api.AfterEach;

/** What the directed tests of standbys share. */
abstract class DirectedStandby {
  static final String KEY = TransactionHistory.PREFIX + "-other";

  TwoClusters two;

  @AfterEach
  void close() {
    two.close();
  }

  void start(long aheadMillis) {
    two = TwoClusters.calm(EngineKind.MEMORY, EngineKind.MEMORY, aheadMillis);
    two.start();
  }

  void follow() {
    start(0);
    two.follow();
    two.awaitRound();
  }

  boolean hasSaid(String words) {
    return two.copiers.said().stream().anyMatch(line -> line.contains(words));
  }

  StandbyInfo status() {
    return StandbyStatus.of(two.standby().orElseThrow(), two.target.dateMillis());
  }

  void freezeBefore(String request) {
    two.copiers.requests.stopBefore(request);
    assertTrue(two.passUntil(20_000, () -> !two.copiers.requests.awaitsStop()), request);
  }
}
