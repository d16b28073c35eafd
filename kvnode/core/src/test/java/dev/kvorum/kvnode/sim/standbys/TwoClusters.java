package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.RandomStreams;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.Trace;
import dev.kvorum.kvnode.sim.faults.Fault;
import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import dev.kvorum.kvnode.sim.world.SimFaults;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * A keyspace with applications, and the standby that it is moved to. After a promotion the two
 * sides change their parts.
 */
final class TwoClusters implements AutoCloseable {
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  final SimContext context;
  final SplittableRandom random;
  final List<Side> sides;
  final Ledger ledger;

  /** Serves the keyspace. */
  Side source;

  /** Has the standby. It may be the source. */
  Side target;

  Copiers copiers;

  /** The last ones run. Copies of the requests of the others may still be on their way. */
  private final List<Applications> applications = new ArrayList<>();

  /** Their keyspaces were written, so a copier retires them only if it is told to. */
  private final Set<Side> formerSources = new HashSet<>();

  private long sourceKeyspace;

  /** The highest id of a keyspace that the target had before the standby. */
  private long lastKeyspace;

  /**
   * Whether requests go to both sides. Beside a forced promotion they must not, as both sides may
   * serve.
   */
  private boolean usesBothSides;

  /**
   * @param aheadMillis of the second cluster's date
   */
  TwoClusters(SimContext context, Scenario second, long aheadMillis) {
    this.context = context;
    random = context.scenario().random("standbys");
    ledger = new Ledger(context);
    // Other parts of the simulation inject faults by themselves until the scenario's time is over.
    context.events().skip(context.scenario().nanos() + 60 * SECOND);
    sides = List.of(new Side(context), new Side(context.beside(second)));
    source = sides.getFirst();
    target = sides.getLast();
    target.moveDate(aheadMillis);
    copiers = new Copiers(source, target, StandbyStart.Choices.NONE);
    beginApplications();
  }

  /** Two clusters of three nodes that have no faults, and whose shards have different bounds. */
  static TwoClusters calm(EngineKind sourceEngine, EngineKind targetEngine, long aheadMillis) {
    return new TwoClusters(
        SimContext.of(calm(1, 2, sourceEngine), Trace.SILENT),
        calm(2, 3, targetEngine),
        aheadMillis);
  }

  static Scenario calm(long seed, int shards, EngineKind engine) {
    return new Scenario(
        new RandomStreams(Scenario.Kind.MIRRORED, seed),
        Set.of(),
        new Scenario.Shape(3, shards, 3, engine),
        SECOND,
        0,
        0,
        DirectedCluster.ROOMY,
        DirectedCluster.WAL,
        Set.of(Fault.KILL),
        SECOND,
        SimFaults.Honesty.HONEST);
  }

  /** Starts the copier of a standby with three shards in the other cluster. */
  void follow() {
    follow(otherSide(), Optional.empty(), Optional.of(3));
  }

  /** The source's cluster, its applications and the copier are gone at one stroke. */
  void loseSource() {
    killApplications();
    copiers.kill();
    source.switchOff();
  }

  /** Forms both clusters, and gives the source a history. */
  void start() {
    sides.forEach(Side::start);
    long id = source.holder().id();
    source.insist(
        "the source has a history",
        control -> control.keyspaces().setHistory(id, DAY_MILLIS),
        () -> source.holder().settings().historyMillis() > 0);
    source.insist(
        "its history keeps renewals",
        control -> control.keyspaces().setHistoryKeeps(id, HistoryKeeps.RENEWALS),
        () -> source.holder().settings().keeps(HistoryKeeps.RENEWALS));
  }

  /** Starts the copier of a new standby. */
  void follow(Side in, Optional<EngineKind> engine, Optional<Integer> shards) {
    target = in;
    sourceKeyspace = source.holder().id();
    lastKeyspace = target.map().next().keyspaces();
    Optional<Long> replaces =
        Optional.of(target.holder().id())
            .filter(_ -> formerSources.contains(target) && target != source);
    copiers =
        new Copiers(
            source,
            target,
            new StandbyStart.Choices(
                engine,
                Optional.empty(),
                shards,
                replaces,
                Optional.of(sourceKeyspace).filter(_ -> target == source)));
    copiers.start();
  }

  /** The newest one that has its first copy, also after its promotion. */
  Optional<Keyspace> standby() {
    return target.map().keyspaces().reversed().stream()
        .filter(each -> each.id() > lastKeyspace && each.standby().committed().round() > 0)
        .max(Comparator.comparing(each -> each.standby().isPromoted()));
  }

  /** The state of that standby. */
  Standby state() {
    return standby().map(Keyspace::standby).orElse(Standby.NONE);
  }

  boolean isSourceRetired() {
    return source
        .map()
        .keyspace(sourceKeyspace)
        .filter(each -> each.handover().phase() == Handover.Phase.RETIRED)
        .isPresent();
  }

  void useBothSides() {
    usesBothSides = true;
  }

  private Side balance() {
    return usesBothSides && standby().isPresent() && random.nextBoolean() ? target : source;
  }

  /**
   * Counts the requests of the copiers, their answers, the changes of both maps, and the entries of
   * the standby's shards.
   */
  long steps() {
    long entries =
        target.map().keyspaces().stream()
            .filter(each -> each.id() > lastKeyspace)
            .flatMap(each -> target.map().shardsOf(each.name()).stream())
            .mapToLong(shard -> target.context.history().group(shard.id()).committed())
            .sum();
    return copiers.requests.count()
        + entries
        + sides.stream().mapToLong(side -> side.map().version()).sum();
  }

  /** Returns right after a condition has come true, or when the time is over. */
  boolean passUntil(long millisMax, BooleanSupplier condition) {
    long deadline = context.now() + millisMax * MILLI;
    while (!condition.getAsBoolean()) {
      if (context.now() >= deadline) {
        return false;
      }
      context.events().runUntil(context.now() + MILLI / 2);
    }
    return true;
  }

  void await(String claim, BooleanSupplier holds) {
    long deadline = context.now() + 120 * SECOND;
    while (!holds.getAsBoolean()) {
      SimFailure.check(
          context.now() < deadline && copiers.finalFailure().isEmpty(),
          claim,
          state(),
          copiers.said());
      source.pass(100);
    }
  }

  /** Waits for a round that begins after this call. */
  void awaitRound() {
    long now = target.dateMillis();
    await(
        "the standby follows",
        () -> state().committed().earliestMillis() > now || state().isPromoted());
  }

  void askSwitch() {
    standby()
        .ifPresent(
            found -> {
              var _ =
                  target.sendToAdmin(
                      control ->
                          control
                              .standbys()
                              .askSwitch(found.id(), found.standby().switchRequest().number()));
            });
  }

  /** Asks for switches until the standby is promoted. */
  void completeSwitch() {
    useBothSides();
    await(
        "a switch succeeds",
        () -> {
          if (!state().switchRequest().isOpen() && !state().isPromoted()) {
            askSwitch();
            source.pass(400);
          }
          return state().isPromoted();
        });
    endApplications();
    Span now = new Span(context.now(), Long.MAX_VALUE);
    changeParts(now);
  }

  /** Lets the applications end their calls. */
  void endApplications() {
    await("each call of an application ends", applications.getLast()::stop);
  }

  /** The applications die with their open calls. */
  void killApplications() {
    applications.forEach(Applications::kill);
  }

  void beginApplications() {
    applications.add(new Applications(context, random.split(), ledger, this::balance));
  }

  void askPromotion() {
    standby()
        .ifPresent(
            found -> {
              var _ =
                  target.sendToAdmin(
                      control -> control.standbys().promote(found.id(), Standby.Phase.FORCED));
            });
  }

  /**
   * Forces the promotion, and checks that the keyspace is the source at the last committed cut. The
   * applications must be dead.
   */
  void completePromotion() {
    long id = standby().orElseThrow().id();
    target.insist(
        "a promotion needs neither the source nor the copier",
        control -> control.standbys().promote(id, Standby.Phase.FORCED),
        () -> state().isPromoted());
    StandbyCut last = state().committed();
    Span cut = copiers.requests.timeOf(last);
    SimFailure.check(
        target.timeOf(last.earliestMillis()) <= cut.to(), "the lag is never too small", last, cut);
    // A retired source has taken no write since.
    changeParts(isSourceRetired() ? new Span(context.now(), Long.MAX_VALUE) : cut);
  }

  private void changeParts(Span moment) {
    context
        .totals()
        .count("promotions: " + state().phase() + (source == target ? " in one cluster" : ""));
    long begun = context.now();
    List<Outcome> found = readAll(target);
    ledger.check(found, moment, new Span(begun, context.now()));
    ledger.goBackTo(found, moment);
    formerSources.add(source);
    source = target;
    usesBothSides = false;
  }

  private List<Outcome> readAll(Side side) {
    for (int attempt = 0; attempt < 100; attempt++) {
      if (side.tryCall((store, deadline) -> store.write(Side.NAME, Applications.READ_ALL, deadline))
              .orElse(null)
          instanceof Outcome.Committed(List<Outcome> found)) {
        return found;
      }
      side.pass(500);
    }
    throw new SimFailure("a promoted keyspace serves " + side.map().keyspaces());
  }

  /**
   * After a promotion: ends the faults and the copiers, and checks that old requests change
   * nothing.
   */
  void heal() {
    for (Side side : sides) {
      side.endFaults();
      side.switchOn();
    }
    copiers.thaw();
    source.pass(1_000);
    copiers.requests.replay(_ -> random.nextInt(4) == 0);
    source.pass(1_000);
    copiers.kill();
    for (Side side : sides) {
      for (Keyspace other : side.map().standbysOf(Side.NAME)) {
        side.insist(
            "a standby can be deleted",
            control -> control.standbys().delete(other.id()),
            () -> side.map().keyspace(other.id()).isEmpty());
      }
      side.await("damage is repaired", () -> side.nemesis.unrepaired().isEmpty());
      side.awaitHealed();
    }
    long begun = context.now();
    List<Outcome> found = readAll(source);
    var time = new Span(begun, context.now());
    ledger.check(found, time, time);
  }

  Side otherSide() {
    return sides.getFirst() == source ? sides.getLast() : sides.getFirst();
  }

  @Override
  public void close() {
    sides.forEach(Side::close);
  }
}
