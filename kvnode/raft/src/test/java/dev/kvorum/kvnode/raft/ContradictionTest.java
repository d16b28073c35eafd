package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.raft.Contradiction.Kind;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which messages of a leader prove that a disk has gone back (safety rule 3b). */
class ContradictionTest {

  private static final long[] TERMS = {1, 1, 3, 3, 3};
  private static final long TERM = 4;

  @Test
  void aHeartbeatProvesALossIfItNamesAnEntryOrATermThatTheDiskLacks() {
    for (long term = TERM; term <= TERM + 1; term++) {
      for (long commit = 0; commit <= TERMS.length + 1; commit++) {
        var driver = CoreDriver.withLog(TERM, TERMS);
        var heartbeat = new Message.Heartbeat(driver.from(2), term, commit, 1);
        boolean isLost = commit > TERMS.length || term > TERM && commit > 0;
        assertEquals(
            isLost ? Optional.of(Kind.LOST_ENTRIES) : Optional.empty(),
            proofOf(driver, () -> driver.receive(heartbeat)),
            heartbeat::toString);
      }
    }
  }

  @Test
  void aNewLeadersFirstEntryProvesAForkIfItsPlaceIsCommittedHoweverMuchIsCompacted() {
    for (int commit = 1; commit <= TERMS.length; commit++) {
      for (int compacted = 0; compacted <= commit; compacted++) {
        for (int previous = 1; previous <= TERMS.length; previous++) {
          var driver = CoreDriver.withLog(TERM, TERMS);
          driver.append(TERM, position(TERMS.length), commit);
          driver.core.compact(compacted);
          LogPosition last = position(previous);
          assertEquals(
              previous < commit ? Optional.of(Kind.FORK) : Optional.empty(),
              proofOf(driver, () -> driver.append(TERM + 1, last, 0, TERM + 1)),
              "commit %d, compacted %d, previous %d".formatted(commit, compacted, previous));
        }
      }
    }
  }

  @Test
  void aSecondLeaderOfATermProvesAFork() {
    var follower = CoreDriver.withLog(TERM, TERMS);
    follower.append(TERM, position(TERMS.length), 0);
    for (CoreDriver driver : new CoreDriver[] {follower, CoreDriver.leading()}) {
      var heartbeat = new Message.Heartbeat(driver.from(3), driver.core.term(), 0, 1);
      assertEquals(
          Kind.FORK, assertThrows(Contradiction.class, () -> driver.receive(heartbeat)).kind());
    }
  }

  private static LogPosition position(int index) {
    return new LogPosition(index, TERMS[index - 1]);
  }

  /** A message that is a proof must leave the replica as it was. */
  private static Optional<Kind> proofOf(CoreDriver driver, Runnable delivery) {
    RaftStatus before = driver.core.status();
    try {
      delivery.run();
      return Optional.empty();
    } catch (Contradiction e) {
      assertEquals(before, driver.core.status());
      return Optional.of(e.kind());
    }
  }
}
