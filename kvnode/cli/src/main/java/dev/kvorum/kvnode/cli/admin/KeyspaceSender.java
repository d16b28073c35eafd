package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Sends a request about a keyspace, and waits until it is carried out. */
record KeyspaceSender(AdminClient client, CommandEnvironment commandEnvironment) {
  private static final Set<String> UNDER_WAY =
      Set.of("creating", "changing", "closing", "replacing");
  static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Returns the answer; one of a resharding has the operation that was begun. */
  AdminAnswer<KeyspaceInfo> put(String name, String condition, KeyspaceSettings settings) {
    return settled(
        AdminRoutes.PUT_KEYSPACE.with(settings, checked(name)).withHeader(condition, "*"));
  }

  /**
   * @param keyspace a name or an id
   */
  static String checked(String keyspace) {
    if (keyspace.isEmpty()) {
      throw CommandFailedException.usage("the keyspace has no name", "");
    }
    return keyspace;
  }

  /** Sends the request, and waits while its keyspace is made, changed or closed. */
  AdminAnswer<KeyspaceInfo> settled(AdminRequest<KeyspaceInfo> request) {
    AdminAnswer<KeyspaceInfo> first = client.send(request);
    return settled(first, awaitedLoss(first.value()));
  }

  /** The same, but it doesn't wait for lost shards. */
  AdminAnswer<KeyspaceInfo> settledUnlessLost(AdminRequest<KeyspaceInfo> request) {
    AdminAnswer<KeyspaceInfo> first = client.send(request);
    Optional<String> loss = awaitedLoss(first.value());
    loss.ifPresent(commandEnvironment.err()::println);
    return loss.isPresent() ? first : settled(first, loss);
  }

  private AdminAnswer<KeyspaceInfo> settled(
      AdminAnswer<KeyspaceInfo> first, Optional<String> loss) {
    var poller = new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL);
    if (isSettled(first.value(), poller)) {
      return first;
    }
    loss.ifPresent(commandEnvironment.err()::println);
    poller.pause(); // the next answer may come from a node that has yet to hear of the change
    return poller.until(_ -> onceSettled(first, poller));
  }

  /** A hint if a change waits for lost shards. The command goes on without it if no node tells. */
  private Optional<String> awaitedLoss(KeyspaceInfo keyspace) {
    if (!Set.of("changing", "closing").contains(keyspace.phase())) {
      return Optional.empty();
    }
    try {
      LossInfo loss = client.trySend(AdminRoutes.LOST_SHARDS.of(keyspace.id())).value();
      String hint =
          "it waits for %s without a majority: 'kv keyspaces recover %s' shows the ways out"
              .formatted(new LossText(loss).shards(), keyspace.name());
      return Optional.of(hint).filter(_ -> loss.needsDecision());
    } catch (CallFailedException _) {
      return Optional.empty();
    }
  }

  private Optional<AdminAnswer<KeyspaceInfo>> onceSettled(
      AdminAnswer<KeyspaceInfo> first, ProgressPoller poller) {
    AdminAnswer<KeyspaceList> all =
        client.poll(
            AdminRoutes.KEYSPACES.of(),
            "the change",
            "'kv keyspaces list' shows the keyspace's phase.");
    Optional<AdminAnswer<KeyspaceInfo>> now =
        find(all, each -> each.id().equals(first.value().id()));
    if (now.isEmpty()) {
      checkMayBeDeleted(first.value());
      return Optional.of(first);
    }
    if (first.value().phase().equals("closing") && now.get().value().deletedInHours().isEmpty()) {
      throw new CommandFailedException(ExitCode.FAILED, "the drop was taken back", "");
    }
    return now.filter(each -> isSettled(each.value(), poller));
  }

  private static boolean isSettled(KeyspaceInfo now, ProgressPoller poller) {
    if (!UNDER_WAY.contains(now.phase())) {
      return true;
    }
    poller.print("keyspace %s: %s%n".formatted(now.name(), now.phase()));
    if (poller.hasWaited(TIMEOUT)) {
      throw new CommandFailedException(
          ExitCode.UNKNOWN,
          "keyspace " + now.name() + " is still " + now.phase(),
          "It goes on by itself. 'kv status' shows what it waits for.");
    }
    return false;
  }

  /**
   * @param answer one that lists keyspaces
   */
  static Optional<AdminAnswer<KeyspaceInfo>> find(
      AdminAnswer<?> answer, Predicate<KeyspaceInfo> isWanted) {
    return answer
        .json()
        .path("keyspaces")
        .valueStream()
        .map(json -> AdminAnswer.of(json, KeyspaceInfo.class))
        .filter(each -> isWanted.test(each.value()))
        .findFirst();
  }

  /** A keyspace that was being closed may be deleted at once. */
  private static void checkMayBeDeleted(KeyspaceInfo last) {
    if (!last.phase().equals("closing")) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "keyspace " + last.name() + " was dropped meanwhile",
          "'kv keyspaces list' shows what there is.");
    }
  }
}
