package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.TransactionHistory;
import dev.kvorum.kvnode.sim.world.OutsideProcess;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The writers and the reader of a {@link Ledger}, and two contenders for a lock. Each request goes
 * to a side that the load balancer chooses, and each write is repeated with its writer or its
 * idempotency key until it has an outcome.
 */
final class Applications {
  private static final long DEADLINE_NANOS = 2 * SECOND;
  private static final long LOCK_MILLIS = 20_000;
  private static final byte[] LOCK = bytes(TransactionHistory.PREFIX + "-lock");
  static final Transaction READ_ALL =
      new Transaction(
          Ledger.KEYS.stream().<Transaction.Op>map(key -> new Transaction.Get(bytes(key))).toList(),
          Optional.empty());

  private final SimContext context;
  private final SplittableRandom random;
  private final Ledger ledger;
  private final Supplier<Side> loadBalancer;
  private final OutsideProcess process;
  private boolean isStopped;
  private boolean isKilled;
  private int busyClients;
  private long lastToken;

  /** Until then the holder of the lock may rely on it. */
  private long heldUntil;

  Applications(
      SimContext context, SplittableRandom random, Ledger ledger, Supplier<Side> loadBalancer) {
    this.context = context;
    this.random = random;
    this.ledger = ledger;
    this.loadBalancer = loadBalancer;
    process = new OutsideProcess(context, random.split());
    IntStream.range(0, Ledger.CLIENTS).forEach(client -> repeat(writerOf(client)));
    repeat(this::read);
    repeat(this::holdLock);
    repeat(this::holdLock);
  }

  /** Each client ends its call, and begins no other. Returns whether all have ended. */
  boolean stop() {
    isStopped = true;
    return busyClients == 0;
  }

  /**
   * Their requests that are held up get lost. After a forced promotion each would count again, as
   * the manual says.
   */
  void kill() {
    process.kill();
    isKilled = true;
  }

  private void repeat(Runnable call) {
    busyClients++;
    process
        .threads()
        .execute(
            () -> {
              while (!isStopped) {
                call.run();
                rest(300);
              }
              busyClients--;
            });
  }

  private Runnable writerOf(int client) {
    var writer = new WriterId(random.nextLong(), client);
    long[] sequence = {0};
    return () -> {
      List<Command.Write> operations = ledger.begin(client, random);
      RequestId id =
          random.nextBoolean() ? new WriterRequest(writer, ++sequence[0]) : idempotencyKey();
      Outcome.OfWrite outcome =
          write(
              operations.size() == 1
                  ? operations.getFirst().with(Optional.of(id))
                  : new Transaction(List.copyOf(operations), Optional.of(id)));
      ledger.end(
          client,
          outcome instanceof Outcome.Committed(List<Outcome> each) ? each : List.of(outcome));
    };
  }

  private void read() {
    long begun = context.now();
    if (random.nextBoolean()) {
      if (attempt((store, deadline) -> store.write(Side.NAME, READ_ALL, deadline)).orElse(null)
          instanceof Outcome.Committed(List<Outcome> found)) {
        var time = new Span(begun, context.now());
        ledger.check(found, time, time);
      }
      return;
    }
    int client = random.nextInt(Ledger.CLIENTS);
    Consistency consistency =
        random.nextBoolean() ? new Consistency.Lease() : Consistency.LINEARIZABLE;
    attempt(
            (store, deadline) ->
                store.read(Side.NAME, bytes(Ledger.counter(client)), consistency, deadline))
        .ifPresent(found -> ledger.checkCounter(client, found, new Span(begun, context.now())));
  }

  private void holdLock() {
    long begun = context.now();
    var acquisition =
        new Command.Put(
            LOCK,
            bytes("held"),
            OptionalLong.of(LOCK_MILLIS),
            new Condition.Absent(),
            Optional.of(idempotencyKey()));
    if (!(write(acquisition) instanceof Outcome.Created(long token))
        || context.now() >= begun + LOCK_MILLIS * MILLI) {
      rest(1_000);
      return;
    }
    SimFailure.check(context.now() >= heldUntil, "a lock has one holder", heldUntil);
    SimFailure.check(token > lastToken, "the tokens of a lock rise", token, lastToken);
    lastToken = token;
    heldUntil = begun + LOCK_MILLIS * MILLI;
    var isOwn = new Condition.VersionIs(token);
    while (!isStopped && random.nextInt(8) > 0 && renew(isOwn)) {
      rest(2_000);
    }
    if (lastToken == token) {
      heldUntil = 0;
    }
    write(new Command.Delete(LOCK, isOwn, Optional.of(idempotencyKey())));
  }

  private boolean renew(Condition.VersionIs isOwn) {
    long begun = context.now();
    boolean isRenewed =
        !(write(new Command.Touch(LOCK, LOCK_MILLIS, isOwn, Optional.empty()))
            instanceof Outcome.PreconditionFailed);
    if (lastToken != isOwn.version()) {
      return false;
    }
    SimFailure.check(
        isRenewed || context.now() >= heldUntil,
        "a holder that renews in time keeps its lock",
        heldUntil);
    heldUntil = isRenewed ? begun + LOCK_MILLIS * MILLI : 0;
    return isRenewed;
  }

  private IdempotencyKey idempotencyKey() {
    return new IdempotencyKey(bytes(Long.toHexString(random.nextLong())));
  }

  private Outcome.OfWrite write(Command command) {
    while (true) {
      Optional<Outcome.OfWrite> outcome =
          attempt((store, deadline) -> store.write(Side.NAME, command, deadline));
      // Some answers get lost even without faults, so that each switch has repeats of writes that
      // were applied.
      if (outcome.isPresent() && random.nextInt(6) > 0) {
        return outcome.get();
      }
      rest(outcome.isPresent() ? 1_500 : 200);
    }
  }

  /** Empty if the request was refused, or its outcome is unknown. */
  private <T extends Outcome> Optional<T> attempt(BiFunction<KeyValueStore, Long, T> request) {
    CompletableFuture<Optional<Optional<T>>> answer =
        loadBalancer
            .get()
            .send(
                core -> {
                  if (isKilled) {
                    return Optional.empty();
                  }
                  boolean isElsewhere =
                      core.context().map().state().orElseThrow().isServedElsewhere(Side.NAME);
                  T outcome =
                      request.apply(core.store(), core.context().clock().nanos() + DEADLINE_NANOS);
                  SimFailure.check(
                      isElsewhere || !(outcome instanceof Outcome.NoSuchKeyspace),
                      "clients repeat each refusal that a switch causes");
                  return Optional.of(outcome)
                      .filter(
                          each ->
                              !(each instanceof Outcome.Refusal
                                  || each instanceof Outcome.Unknown));
                });
    return process.await(answer, DEADLINE_NANOS + SECOND).flatMap(outcome -> outcome);
  }

  private void rest(long millisMax) {
    process.clock().sleepNanos(this, random.nextLong(1, millisMax) * MILLI);
  }
}
