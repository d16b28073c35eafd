package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RetryState.Next;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetryStateTest {

  private final RetryState<String> state =
      new RetryState<>(shard -> shard.equals("parent") ? Optional.of("child") : Optional.empty());

  @Test
  void twoNodesThatNameEachOtherAsLeaderCauseABackOff() {
    assertEquals(Next.FOLLOW_REDIRECT, state.after(new Attempt.Redirected<>(), "parent"));
    assertEquals(Next.BACK_OFF, state.after(new Attempt.Redirected<>(), "parent"));
    assertEquals(Next.FOLLOW_REDIRECT, state.after(new Attempt.Redirected<>(), "parent"));
  }

  @Test
  void aKeyThatItsOwnerGaveAwayIsAskedOfTheSuccessorAndThenOfTheOwnerAgain() {
    assertEquals("parent", state.target("parent"));
    assertEquals(Next.TRY_SUCCESSOR, state.after(new Attempt.NotOwner<>(), "parent"));
    assertEquals("child", state.target("parent"));
    assertEquals(Next.FOLLOW_REDIRECT, state.after(new Attempt.Redirected<>(), "child"));
    assertEquals("child", state.target("parent"));
    assertEquals(Next.BACK_OFF, state.after(new Attempt.NotOwner<>(), "child"));
    assertEquals("parent", state.target("parent"));
  }

  @Test
  void aShardWithoutSuccessorOrLeaderIsAskedAgainAfterABackOff() {
    assertEquals(Next.BACK_OFF, state.after(new Attempt.NotOwner<>(), "other"));
    assertEquals(Next.BACK_OFF, state.after(new Attempt.NoLeader<>(), "parent"));
    assertEquals("parent", state.target("parent"));
  }

  @Test
  void ownerAndSuccessorCountTheirOwnAttempts() {
    assertEquals(0, state.countAttempt());
    state.after(new Attempt.NotOwner<>(), "parent");
    assertEquals(0, state.countAttempt());
    state.after(new Attempt.NoLeader<>(), "child");
    assertEquals(1, state.countAttempt());
  }
}
