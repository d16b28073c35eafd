package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AncestryTest {
  private static final long PARENT = 7;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # events,                   a split makes it, has its own log
          split,                      true,  false
          split opened,               false, false
          log-in-parent,              true,  false
          log-in-parent split opened, true,  false
          log-in-parent own-log,      false, true
          split opened own-log,       false, true
          """)
  void aSplitMakesAChildOnlyUntilItHasItsOwnLog(String events, boolean isChild, boolean hasOwnLog) {
    Ancestry child = Ancestry.NONE;
    for (String event : events.split(" ")) {
      child =
          switch (event) {
            case "split" ->
                child.awaiting(
                    new Ancestry.Split(
                        null, new LocalReplica(1, 0, PARENT, null, true, Optional.empty())));
            case "opened" -> child.withoutSplit();
            case "own-log" -> child.recoveredAt(base(LogBase.State.NOTHING));
            default ->
                child.recoveredAt(base(new LogBase.State.InParent(new LogBase.Parent(PARENT, 20))));
          };
    }
    assertEquals(isChild, child.isChild());
    assertEquals(hasOwnLog, child.hasOwnLog());
  }

  private static LogBase base(LogBase.State state) {
    return new LogBase(2, LogPosition.FOUNDING, Membership.of(8L), state);
  }
}
