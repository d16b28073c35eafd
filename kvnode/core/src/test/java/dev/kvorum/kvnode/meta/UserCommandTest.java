package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.InitialStateTest;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserCommandTest {

  private static final List<Grant> GRANTS =
      List.of(new Grant("default", "a/", List.of(Right.READ)));

  private ClusterState state =
      ClusterMap.initialState(InitialStateTest.record(3, 3, 1)).withLevel(2);

  static StoredToken token(int number, long createdAtMillis, long expiresAtMillis) {
    return new StoredToken(
        "%012x".formatted(number), "ab".repeat(32), "for CI", createdAtMillis, expiresAtMillis);
  }

  private UserCommand apply(LongFunction<UserCommand> ofRevision) {
    UserCommand command = ofRevision.apply(state.access().revision());
    state = command.next(state);
    return command;
  }

  private UserCommand put(String name, List<Grant> grants) {
    return apply(revision -> new UserCommand.PutUser(revision, name, grants, AdminLevel.NONE));
  }

  private UserCommand add(StoredToken token) {
    return apply(revision -> new UserCommand.AddToken(revision, "ann", token));
  }

  @Test
  void aCommandThatComesLateBringsNothingBack() {
    UserCommand granted = put("ann", GRANTS);
    UserCommand issued = add(token(1, 0, StoredToken.NEVER));
    apply(revision -> new UserCommand.RevokeToken(revision, "000000000001"));
    put("ann", List.of());
    assertEquals(state, granted.next(issued.next(state)));
    assertEquals(
        List.of(new User("ann", List.of(), AdminLevel.NONE, List.of())), state.access().users());
  }

  @Test
  void tokensOutliveAChangeOfRightsButNotTheirUser() {
    put("ann", GRANTS);
    add(token(1, 0, StoredToken.NEVER));
    put("ann", List.of());
    assertTrue(state.access().ownerOf("000000000001").isPresent());
    apply(revision -> new UserCommand.RemoveUser(revision, "ann"));
    put("ann", GRANTS);
    assertEquals(Optional.empty(), state.access().ownerOf("000000000001"));
  }

  @Test
  void aFifthTokenNeedsAnExpiredOne() {
    put("ann", GRANTS);
    IntStream.range(0, User.TOKENS_MAX).forEach(number -> add(token(number, 0, 100 + number)));
    assertTrue(
        add(token(8, 99, 200)).refusal(state.access()).orElseThrow().why().contains("4 tokens"));
    add(token(9, 100, 200));
    assertEquals(
        List.of("000000000001", "000000000002", "000000000003", "000000000009"),
        state.access().user("ann").orElseThrow().tokens().stream().map(StoredToken::id).toList());
  }

  @Test
  void theNumberOfUsersAndTheirSizeAreLimited() {
    IntStream.rangeClosed(0, AccessState.USERS_MAX).forEach(number -> put("u" + number, GRANTS));
    assertEquals(AccessState.USERS_MAX, state.access().users().size());
    List<Grant> large =
        IntStream.range(0, User.GRANTS_MAX)
            .mapToObj(number -> new Grant("k" + number, "p".repeat(256), List.of(Right.READ)))
            .toList();
    IntStream.range(0, 100).forEach(number -> put("u" + number, large));
    int bytes = MetaJson.encode(state.access().users()).length;
    assertTrue(
        bytes <= AccessState.BYTES_MAX && bytes > AccessState.BYTES_MAX - 6000, bytes + " bytes");
    assertEquals(GRANTS, state.access().user("u99").orElseThrow().grants());
  }
}
