package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Takes a key, lets puts and gets wait for it for much longer than the run lasts, and frees it by a
 * deletion or an expiry. Once the cluster has healed, none of them may still wait (safety rule W2).
 */
public final class StrandedWaiters {

  private static final long WAIT_NANOS = 3_600 * SECOND;
  private static final long TTL_MILLIS = 1_000;

  private final SimContext context;
  private final WriteSender writes;
  private final WaitSender waits;
  private final SplittableRandom random;
  private final List<WaitSender.Sent> sent = new ArrayList<>();
  private int rounds;
  private boolean stopped;

  public StrandedWaiters(
      SimContext context, WriteSender writes, WaitSender waits, SplittableRandom random) {
    this.context = context;
    this.writes = writes;
    this.waits = waits;
    this.random = random;
  }

  public void begin() {
    context
        .events()
        .after(
            random.nextLong(2 * SECOND),
            () -> {
              if (!stopped) {
                beginRound(SimClient.bytes("lock-awaited-" + rounds++), random.nextBoolean());
                begin();
              }
            });
  }

  public void stop() {
    stopped = true;
  }

  /** Names a request that still waits. */
  public Optional<String> missing() {
    return sent.stream()
        .filter(WaitSender.Sent::isOpen)
        .findFirst()
        .map(each -> each + " is stranded");
  }

  private void beginRound(byte[] key, boolean expires) {
    writes.write(
        take(key, expires ? TTL_MILLIS : 0),
        outcome -> {
          if (outcome instanceof Outcome.Created(long version) && !stopped) {
            letWait(key, version);
            if (!expires) {
              context.events().after(random.nextLong(3 * SECOND), () -> release(key, version));
            }
          }
        });
  }

  private void letWait(byte[] key, long version) {
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      waits
          .send(WAIT_NANOS, wait -> wait.put(take(key, TTL_MILLIS), 0), this::count)
          .ifPresent(sent::add);
    }
    waits
        .send(
            WAIT_NANOS,
            wait -> wait.get(key, Consistency.LINEARIZABLE, OptionalLong.of(version)::equals),
            outcome -> {
              boolean isOld = outcome instanceof Outcome.Found found && found.version() <= version;
              SimFailure.check(!isOld, "a get waits until its key differs", version);
              count(outcome);
            })
        .ifPresent(sent::add);
  }

  private void count(Outcome outcome) {
    SimFailure.check(
        !(outcome instanceof Outcome.PreconditionFailed), "a put waits until its time is over");
    context.totals().count("waits: " + outcome.getClass().getSimpleName());
  }

  private void release(byte[] key, long version) {
    writes.write(
        new Command.Delete(key, new Condition.VersionIs(version), Optional.empty()),
        outcome -> {
          if (outcome instanceof Outcome.Unknown || outcome instanceof Outcome.Refusal) {
            context.events().after(100 * MILLI, () -> release(key, version));
          }
        });
  }

  private static Command.Put take(byte[] key, long ttlMillis) {
    return new Command.Put(
        key,
        SimClient.bytes("holder"),
        OptionalLong.of(ttlMillis),
        new Condition.Absent(),
        Optional.empty());
  }
}
