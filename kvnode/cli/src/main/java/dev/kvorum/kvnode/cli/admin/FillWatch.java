package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.text.ProgressText;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Waits until the successors of lost shards have the keys of their survivors, and serve. */
final class FillWatch {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final String ADVICE =
      "It goes on by itself. 'kv status' shows what it waits for, and the same command waits again.";

  private final AdminClient client;
  private final LossInfo loss;
  private final ProgressPoller poller;

  /** The most bytes that each shard was seen with: one that is about to serve reports none. */
  private final Map<String, Long> doneBytes = new HashMap<>();

  private final Map<String, Long> totalBytes = new HashMap<>();

  private final long begunNanos = System.nanoTime();
  private OptionalLong bytesAtBegin = OptionalLong.empty();

  FillWatch(AdminClient client, LossInfo loss, CommandEnvironment commandEnvironment) {
    this.client = client;
    this.loss = loss;
    poller = new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL);
  }

  /** Gives up only when nothing has moved for a while. */
  void await() {
    poller.until(_ -> Optional.of(unfinished()).filter(this::isOver));
  }

  private List<SurvivorInfo.Part> unfinished() {
    SurvivorInfo now =
        client.poll(AdminRoutes.SURVIVORS.of(loss.id()), "the recovery", ADVICE).value();
    return now.parts().stream().filter(part -> loss.shardIds().contains(part.shard())).toList();
  }

  private boolean isOver(List<SurvivorInfo.Part> unfinished) {
    if (unfinished.isEmpty()) {
      return true;
    }
    long leftBytes = 0;
    Set<String> obstacles = new TreeSet<>();
    for (SurvivorInfo.Part part : unfinished) {
      SurvivorInfo.Fill fill = part.fill().orElseThrow(() -> stalled(part));
      if (fill.doneBytes() > doneBytes.getOrDefault(part.shard(), 0L)) {
        poller.restartClock();
      }
      long done = doneBytes.merge(part.shard(), fill.doneBytes(), Math::max);
      long bytes = part.source().map(SurvivorInfo.Source::bytes).orElse(0L);
      leftBytes += Math.max(0, totalBytes.merge(part.shard(), bytes, Math::max) - done);
      fill.obstacle().ifPresent(why -> obstacles.add("  a shard waits: " + why + "\n"));
    }
    poller.print(
        "shards to be filled: %d; %s%n%s"
            .formatted(unfinished.size(), progress(leftBytes), String.join("", obstacles)));
    if (poller.hasWaited(KeyspaceSender.TIMEOUT)) {
      throw new CommandFailedException(ExitCode.UNKNOWN, "the new shards don't serve yet", ADVICE);
    }
    return false;
  }

  private String progress(long leftBytes) {
    long done = totalBytes.values().stream().mapToLong(Long::longValue).sum() - leftBytes;
    if (bytesAtBegin.isEmpty()) {
      bytesAtBegin = OptionalLong.of(done);
    }
    long watched = done - bytesAtBegin.getAsLong();
    double millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
    return ProgressText.of(
        done, leftBytes, watched > 0 ? (long) (millis * leftBytes / watched) : 0);
  }

  private static CommandFailedException stalled(SurvivorInfo.Part part) {
    return new CommandFailedException(
        ExitCode.UNKNOWN,
        "the survivor of shard %s is damaged, or its node is dead".formatted(part.shard()),
        "The recovery goes on by itself if that passes. Otherwise run the command again, which chooses anew.");
  }
}
