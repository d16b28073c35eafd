package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.peer.tcp.Hello.Purpose;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which of the processes that node 1 refuses are named in its status as copies of a disk. */
class RefusedCopiesTest {

  private static final PeerAddress ORIGINAL = new PeerAddress("10.0.0.2", 7083);
  private static final String OTHER_HOST = "10.0.0.9";
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private long nanos;

  private final LocalNode local =
      new LocalNode(
          new PeerSettings(
              TestPeer.member(1, 1),
              new PeerAddress("10.0.0.1", 7083),
              "",
              FeatureLevel.NEWEST,
              PeerLimits.DEFAULT,
              Optional.empty(),
              HeapBudget.ofThisJvm()),
          new SimulatedAdmission.Events(new SimulatedAdmission.Listener() {}),
          () -> {},
          () -> nanos);

  @Test
  void lateHellosOfThePreviousProcessAreNoOldDisk() {
    local.reached(TestPeer.member(2, 6));

    refuse(hello(5, Purpose.SWIFT, 60));
    refuse(hello(5, Purpose.BULK, 60));

    assertEquals(List.of(), local.copies().refused());
  }

  @Test
  void lateHellosAreNoCloneHoweverOftenTheNodeRestarts() {
    for (long boot = 5; boot < 8; boot++) {
      answer(hello(boot + 1, Purpose.SWIFT, 60));

      refuse(hello(boot, Purpose.SWIFT, 60));
      refuse(hello(boot, Purpose.BULK, 60));

      assertEquals(List.of(), local.copies().refused());
      nanos += MINUTE.toNanos();
    }
  }

  @Test
  void hellosThatANewerRunningTimeHasOvertakenAreNoOldDisk() {
    for (long seconds = 60; seconds < 240; seconds += 60) {
      answer(hello(5, Purpose.SWIFT, seconds + 60));

      refuse(hello(5, Purpose.BULK, seconds));

      assertEquals(List.of(), local.copies().refused());
      nanos += MINUTE.toNanos();
    }
  }

  /** It exits as soon as a majority has refused it, so there may be no second hello. */
  @Test
  void aSuspendedCopyIsNamedAtItsFirstQuestion() {
    local.reached(TestPeer.member(2, 6));

    refuse(hello(5, Purpose.ONE_SHOT, 60));

    assertEquals(List.of(new RefusedCopy(2, OTHER_HOST, "")), local.copies().refused());
  }

  /** A majority has let this copy in, so it asks no questions. */
  @Test
  void aCopyThatKeepsDialingIsNamedWithItsOriginal() {
    for (int second = 0; second < 5; second++) {
      answer(hello(6, Purpose.SWIFT, 60));
      refuse(hello(5, Purpose.SWIFT, 60));
      nanos += Duration.ofSeconds(1).toNanos();
    }

    assertEquals(
        List.of(new RefusedCopy(2, OTHER_HOST, ORIGINAL.toString())), local.copies().refused());
  }

  /** Of node 2, whose boot also serves as the id of its process. */
  private static Hello hello(long boot, Purpose purpose, long runningSeconds) {
    return new Hello(
        TestPeer.member(2, boot),
        purpose,
        1,
        FeatureLevel.NEWEST,
        Optional.empty(),
        new Hello.Run(boot, runningSeconds));
  }

  private void answer(Hello hello) {
    local.reached(hello.self());
    local.answered(hello, ORIGINAL, hello.run().seconds());
  }

  private void refuse(Hello hello) {
    var refused = assertThrows(RefusedException.class, () -> local.admit(hello, OTHER_HOST));
    assertEquals(PeerRefusal.Reason.OLD_BOOT, refused.refusal().reason());
  }
}
