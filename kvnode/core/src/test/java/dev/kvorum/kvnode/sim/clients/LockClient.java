package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.client.lock.LeaseTimer;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes locks, which are keys with a TTL, holds each for a while, and releases it or forgets it.
 * Checks that a lock isn't lost before its time, and that tokens rise.
 */
public final class LockClient {

  private static final long TTL_NANOS = 2_000 * MILLI;

  /**
   * The part of the TTL that is guaranteed. The shard's time may run a tenth too fast, and so may
   * the leader's clock.
   */
  private static final double GUARANTEED = 0.85;

  /**
   * How much a merge may take from the life of a key: so far the times of two shards may differ.
   */
  private static final long LOST_IN_MERGE_NANOS = 200 * MILLI;

  /** {@code kv lock} takes no TTL that is so short that the loss in a merge would matter. */
  private static final Duration TIMED_TTL = Duration.ofNanos(TTL_NANOS - LOST_IN_MERGE_NANOS);

  private static final String PREFIX = "lock";

  private static final long RENEWAL_NANOS = 400 * MILLI;

  /** The clients' common knowledge of the locks. */
  public static final class Locks {

    /** By key: until when its last holder certainly has it. */
    private final Map<String, Long> heldUntil = new HashMap<>();

    private final Map<String, Long> tokens = new HashMap<>();

    /** By key and token: the timers by which {@code kv lock} would let its command run. */
    private final Map<String, TreeMap<Long, LeaseTimer>> timers = new HashMap<>();

    /** The token of the client that certainly holds a lock now. */
    OptionalLong heldToken(String lock, long now) {
      return now < heldUntil.getOrDefault(lock, 0L)
          ? OptionalLong.of(tokens.get(lock))
          : OptionalLong.empty();
    }

    private TreeMap<Long, LeaseTimer> timersOf(String lock) {
      return timers.computeIfAbsent(lock, _ -> new TreeMap<>());
    }
  }

  private final SimContext context;
  private final WriteSender sender;
  private final Locks locks;
  private final SplittableRandom random;
  private Optional<WaitSender> waits = Optional.empty();
  private boolean stopped;

  public LockClient(SimContext context, WriteSender sender, Locks locks, SplittableRandom random) {
    this.context = context;
    this.sender = sender;
    this.locks = locks;
    this.random = random;
  }

  /** From now on it waits in line for its locks. */
  public LockClient waitingBy(WaitSender sender) {
    waits = Optional.of(sender);
    return this;
  }

  /** Whether a key is a lock, whose history only these clients check. */
  public static boolean isLock(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  static String someLock(SplittableRandom random) {
    return PREFIX + random.nextInt(2);
  }

  public void begin() {
    context.events().after(random.nextLong(500 * MILLI), this::take);
  }

  public void stop() {
    stopped = true;
  }

  private void take() {
    if (stopped) {
      return;
    }
    String lock = someLock(random);
    var timer = new LeaseTimer(TIMED_TTL, context::now);
    timer.sending();
    long asked = context.now();
    var put =
        new Command.Put(
            SimClient.bytes(lock),
            SimClient.bytes("holder"),
            OptionalLong.of(TTL_NANOS / MILLI),
            new Condition.Absent(),
            Optional.empty());
    if (waits.isPresent()) {
      waitFor(lock, put, timer);
      return;
    }
    sender.write(
        put,
        outcome -> {
          if (outcome instanceof Outcome.Created(long token)) {
            locks.timersOf(lock).put(token, timer);
            granted(lock, timer);
          }
          // An answer may come so late that the lock is free again.
          if (outcome instanceof Outcome.Created(long token)
              && context.now() < guaranteedUntil(asked)) {
            taken(lock, token, asked);
            hold(lock, token);
          } else {
            begin();
          }
        });
  }

  /**
   * Half of the puts have an idempotency key. Some clients go, and some send a copy to another node
   * meanwhile: all copies must have the same outcome (safety rule W3).
   */
  private void waitFor(String lock, Command.Put plain, LeaseTimer timer) {
    var put =
        (Command.Put)
            plain.with(
                Optional.<RequestId>of(
                        new IdempotencyKey(SimClient.bytes("wait " + random.nextLong())))
                    .filter(_ -> random.nextBoolean()));
    List<Outcome.OfWrite> outcomes = new ArrayList<>();
    boolean[] hasGoneOn = new boolean[1];
    Consumer<Outcome.OfWrite> end =
        outcome -> {
          if (outcome instanceof Outcome.Created || outcome instanceof Outcome.PreconditionFailed) {
            outcomes.add(outcome);
            SimFailure.check(
                outcome.equals(outcomes.getFirst()), "a wait takes effect once", outcomes);
          }
          if (!hasGoneOn[0]) {
            hasGoneOn[0] = true;
            afterWait(lock, outcome, timer);
          }
        };
    long waitNanos = random.nextLong(2 * TTL_NANOS);
    Supplier<Optional<WaitSender.Sent>> send =
        () -> waits.orElseThrow().send(waitNanos, wait -> wait.put(put, 0), end);
    Optional<WaitSender.Sent> sent = send.get();
    if (put.isRepeatable()) {
      context
          .events()
          .after(
              random.nextLong(TTL_NANOS),
              () -> {
                var _ = send.get();
              });
    }
    context
        .events()
        .after(
            random.nextLong(4 * TTL_NANOS),
            () -> {
              sent.ifPresent(WaitSender.Sent::leave);
              end.accept(new Outcome.Unknown());
            });
  }

  /** The lock may have been taken at any time of the wait, so a renewal begins its time. */
  private void afterWait(String lock, Outcome.OfWrite outcome, LeaseTimer timer) {
    if (!(outcome instanceof Outcome.Created(long token))) {
      begin();
      return;
    }
    long asked = context.now();
    timer.sending();
    sender.write(
        touch(lock, token),
        renewal -> {
          if (renewal instanceof Outcome.Replaced && context.now() < guaranteedUntil(asked)) {
            locks.timersOf(lock).put(token, timer);
            granted(lock, timer);
            taken(lock, token, asked);
            context.totals().count("locks taken after a wait");
            hold(lock, token);
          } else {
            begin();
          }
        });
  }

  private static Command.Touch touch(String lock, long token) {
    return new Command.Touch(
        SimClient.bytes(lock), TTL_NANOS / MILLI, new Condition.VersionIs(token), Optional.empty());
  }

  /** Checks that only the newest holder of a lock relies on it (safety rule A15). */
  private void granted(String lock, LeaseTimer timer) {
    timer.granted();
    TreeMap<Long, LeaseTimer> timers = locks.timersOf(lock);
    SimFailure.check(
        timers.headMap(timers.lastKey()).values().stream().allMatch(LeaseTimer::isOver),
        "only the newest holder relies on a lock",
        lock,
        timers.lastKey());
  }

  private void taken(String lock, long token, long asked) {
    SimFailure.check(
        context.now() >= locks.heldUntil.getOrDefault(lock, 0L),
        "a lock has one holder at a time",
        lock,
        token);
    SimFailure.check(
        token > locks.tokens.getOrDefault(lock, 0L), "tokens of a lock rise", lock, token);
    locks.tokens.put(lock, token);
    prolong(lock, asked);
    context.totals().count("locks taken");
  }

  private void prolong(String lock, long asked) {
    locks.heldUntil.merge(lock, guaranteedUntil(asked), Math::max);
  }

  private static long guaranteedUntil(long asked) {
    return asked + (long) (GUARANTEED * TTL_NANOS) - LOST_IN_MERGE_NANOS;
  }

  private void hold(String lock, long token) {
    context
        .events()
        .after(
            random.nextLong(RENEWAL_NANOS),
            () -> {
              switch (stopped ? 0 : random.nextInt(8)) {
                case 0 -> begin(); // it has died, or forgets the lock
                case 1 -> release(lock, token);
                default -> renew(lock, token);
              }
            });
  }

  private void renew(String lock, long token) {
    long asked = context.now();
    LeaseTimer timer = locks.timersOf(lock).get(token);
    timer.sending();
    sender.write(
        touch(lock, token),
        outcome -> {
          switch (outcome) {
            case Outcome.Replaced(long version) -> {
              SimFailure.check(version == token, "a renewal leaves the token", lock, version);
              if (locks.tokens.getOrDefault(lock, 0L) == token) {
                prolong(lock, asked);
              }
              granted(lock, timer);
              context.totals().count("locks renewed");
              hold(lock, token);
            }
            case Outcome.PreconditionFailed _ -> {
              boolean isOver =
                  context.now() >= locks.heldUntil.getOrDefault(lock, 0L)
                      || locks.tokens.getOrDefault(lock, 0L) > token; // another client has it
              SimFailure.check(isOver, "a lock isn't lost before its time", lock, token);
              context.totals().count("locks lost");
              begin();
            }
            default -> begin();
          }
        });
  }

  private void release(String lock, long token) {
    locks.heldUntil.remove(lock);
    locks.timersOf(lock).remove(token);
    sender.write(
        new Command.Delete(SimClient.bytes(lock), new Condition.VersionIs(token), Optional.empty()),
        _ -> begin());
  }
}
