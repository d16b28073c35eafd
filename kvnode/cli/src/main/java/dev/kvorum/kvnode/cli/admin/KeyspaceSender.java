package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Sends a request about a keyspace, and waits until it is carried out. */
record KeyspaceSender(AdminClient client, CommandEnvironment commandEnvironment) {
  private static final Set<String> UNDER_WAY =
      Set.of("creating", "changing", "closing", "replacing");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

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
    var last = new AtomicReference<>(client.send(request));
    return new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
        .until(
            poller -> {
              KeyspaceInfo now = last.get().value();
              if (!UNDER_WAY.contains(now.phase())) {
                return Optional.of(last.get());
              }
              poller.print("keyspace %s: %s%n".formatted(now.name(), now.phase()));
              if (poller.hasWaited(TIMEOUT)) {
                throw new CommandFailedException(
                    ExitCode.UNKNOWN,
                    "keyspace " + now.name() + " is still " + now.phase(),
                    "It goes on by itself. 'kv status' shows what it waits for.");
              }
              Optional<AdminAnswer<KeyspaceInfo>> next =
                  find(
                      client.poll(
                          AdminRoutes.KEYSPACES.of(),
                          "the change",
                          "'kv keyspaces list' shows the keyspace's phase."),
                      each -> each.id().equals(now.id()));
              next.ifPresentOrElse(last::set, () -> checkMayBeDeleted(now));
              return Optional.of(last.get())
                  .filter(each -> next.isEmpty() || !UNDER_WAY.contains(each.value().phase()));
            });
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
