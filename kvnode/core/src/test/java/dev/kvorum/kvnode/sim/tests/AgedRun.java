package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.checkers.LifetimeChecker;
import dev.kvorum.kvnode.sim.checkers.LifetimeChecker.Outage;
import dev.kvorum.kvnode.sim.checkers.ReservationChecker;
import dev.kvorum.kvnode.sim.checkers.RunChecker;
import dev.kvorum.kvnode.sim.clients.LifetimeClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A seed of the kind {@code AGED}: a cluster lives through random episodes, which may last for
 * months. After each episode its operations must end, and each key must have the right time left.
 */
public final class AgedRun {

  private enum Episode {
    IDLE_DAYS,
    ROLLING_RESTART,
    ABSENT_NODE,
    OUTAGE,
    OUTAGE_BEYOND_THE_LIMIT,
    OUTAGE_WITH_ONE_WRONG_DATE,
    OUTAGE_WITHOUT_AGREED_DATE,
    WRONG_MINORITY,
    JUMP_OF_ALL_DATES,
    MISSED_STEP
  }

  /** A run has one episode for so much of its scenario's time. */
  private static final long NANOS_PER_EPISODE = 2 * SECOND;

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final long LIMIT_MILLIS = ClusterClock.DEFAULT_OUTAGE_LIMIT.toMillis();

  private final SimContext context;
  private final DirectedCluster cluster;
  private final SplittableRandom random;
  private final AgedMachines machines;
  private final AgedAdministrator administrator;
  private final AgedLeaderlessKeyspace leaderless;
  private final LifetimeChecker lifetimes;
  private final LifetimeClient client;
  private boolean needsDecision;

  private AgedRun(DirectedCluster cluster) {
    this.cluster = cluster;
    context = cluster.context();
    random = context.scenario().random("episodes");
    machines = new AgedMachines(cluster, context.scenario().random("machines"));
    administrator = new AgedAdministrator(cluster, context.scenario().random("administrator"));
    leaderless = new AgedLeaderlessKeyspace(cluster, machines, administrator);
    lifetimes = new LifetimeChecker(context);
    client = new LifetimeClient(context, cluster.nodes(), lifetimes);
  }

  /** Throws if a check fails. */
  public static void run(SimContext context) {
    try (var cluster = new DirectedCluster(context)) {
      new AgedRun(cluster).live();
    }
  }

  private void live() {
    form();
    long episodes = Math.max(2, context.scenario().nanos() / NANOS_PER_EPISODE);
    long upgradeAt = random.nextLong(1, episodes);
    for (int i = 0; i < episodes; i++) {
      if (i == upgradeAt && context.scenario().has(Feature.UPGRADE)) {
        upgrade();
      }
      liveThrough(Episode.values()[random.nextInt(Episode.values().length)]);
      if (needsDecision && (i == episodes - 1 || random.nextBoolean())) {
        decide();
      }
    }
    checkLeaderlessWrites();
    check();
    cluster.untilConverged();
    new RunChecker(context, cluster.nodes()).countChanges(cluster.map());
    new ReservationChecker(context, cluster.nodes()).check();
  }

  /** Some shards get their first write with a wrong date, and so begin at a wrong time. */
  private void form() {
    int level = context.scenario().has(Feature.UPGRADE) ? FeatureLevel.OLDEST : FeatureLevel.NEWEST;
    machines.stopAll();
    cluster.nodes().forEach(node -> node.install(level));
    switch (random.nextInt(4)) {
      case 0 -> machines.setErrorOfAll(machines.drawErrorMillis());
      case 1 -> machines.minority().forEach(this::setWrongDate);
      default -> {}
    }
    machines.startAll();
    cluster.registerFirstStarts();
    awaitLevel(level);
    leaderless.create();
    watchMerges();
    useDates();
    machines.correctDates();
    client.begin();
  }

  private void watchMerges() {
    lifetimes.update();
    context.events().after(20 * MILLI, this::watchMerges);
  }

  private void upgrade() {
    note("upgrade");
    for (SimNode node : machines.shuffled()) {
      node.install(FeatureLevel.NEWEST);
      machines.restart(node);
    }
    awaitLevel(FeatureLevel.NEWEST);
    check();
  }

  private void awaitLevel(int level) {
    administrator.await(
        "the level rises",
        () -> cluster.nodes().stream().allMatch(node -> node.map().orElseThrow().level() == level));
  }

  private void liveThrough(Episode episode) {
    note(episode.name());
    client.restOrResume();
    switch (episode) {
      case IDLE_DAYS -> idle(random.nextLong(DAY_MILLIS, 60 * DAY_MILLIS));
      case ROLLING_RESTART -> {
        mayBeginOperation();
        machines.shuffled().forEach(machines::restart);
      }
      case ABSENT_NODE -> loseANodeForAMonth();
      case OUTAGE -> {
        switchOff(drawOutageMillis(), Outage.COUNTS);
        switchOn();
      }
      case OUTAGE_BEYOND_THE_LIMIT -> {
        switchOff(
            LIMIT_MILLIS + random.nextLong(DAY_MILLIS, 100 * DAY_MILLIS), Outage.AWAITS_DECISION);
        needsDecision = true;
        switchOn();
      }
      case OUTAGE_WITH_ONE_WRONG_DATE -> returnWithOneWrongDate();
      case OUTAGE_WITHOUT_AGREED_DATE -> returnWithoutAgreedDate();
      case WRONG_MINORITY -> misdateMinority();
      case JUMP_OF_ALL_DATES -> letAllDatesJump();
      case MISSED_STEP -> missAStep();
    }
    mayBeginOperation();
    check();
    needsDecision |= administrator.hasUndecidedOutage();
  }

  private void idle(long millis) {
    administrator.awaitRest();
    context.events().skip(millis * MILLI);
    lifetimes.wasIdle();
    cluster.pass(2_000); // for the work that the nodes would have done meanwhile
  }

  private void loseANodeForAMonth() {
    List<SimNode> absent = machines.minority().stream().limit(1).toList();
    String key = "deleted" + cluster.now();
    leaderless.write(Commands.put(key, "v"));
    mayBeginOperation();
    absent.forEach(machines::stop);
    leaderless.write(Commands.delete(key));
    cluster.pass(Scenario.BALANCER_LIMITS.deadAfterMillis() + 2_000);
    idle(30 * DAY_MILLIS);
    absent.forEach(cluster::boot);
    client.readAll();
    absent.forEach(node -> leaderless.checkDeleted(node, key));
  }

  private long drawOutageMillis() {
    return random.nextLong(random.nextInt(4) == 0 ? 600_000 : LIMIT_MILLIS - DAY_MILLIS);
  }

  private void switchOff(long millis, Outage planned) {
    mayBeginOperation();
    if (ConvergenceChecker.unfinished(cluster.map()).isPresent()) {
      context.totals().count("outages during an operation");
    }
    Outage outage = planned;
    if (outage == Outage.COUNTS && administrator.expectsReturnOfDate()) {
      outage = Outage.MAY_AWAIT_DECISION;
      needsDecision = true;
    }
    if (administrator.isMerging()) {
      lifetimes.allowOverdueKeys(); // a donor's deadlines are shortened one by one
    }
    machines.stopAll();
    context.events().skip(millis * MILLI);
    lifetimes.wasOff(millis, outage == Outage.COUNTS && needsDecision ? Outage.QUEUED : outage);
  }

  private void switchOn() {
    machines.startAll();
    client.readAll();
  }

  /** No node can tell a date that is ahead by less than the limit from a longer outage. */
  private void returnWithOneWrongDate() {
    long drawn = drawSharedErrorMillis();
    long error = drawn > 0 ? Math.max(drawn, LIMIT_MILLIS + DAY_MILLIS) : drawn;
    switchOff(drawOutageMillis(), error > 0 ? Outage.COUNTS : Outage.MAY_COUNT);
    machines.setErrorOfAll(error);
    serveUntilDatesAreCorrected();
  }

  /** One clock is back in 1970, and all others differ. */
  private void returnWithoutAgreedDate() {
    switchOff(drawOutageMillis(), Outage.COUNTS);
    cluster.nodes().forEach(this::setWrongDate);
    machines.setError(machines.shuffled().getFirst(), -machines.trueDateMillis());
    serveUntilDatesAreCorrected();
  }

  private void serveUntilDatesAreCorrected() {
    lifetimes.allowOverdueKeys();
    switchOn();
    useDates();
    mayBeginOperation();
    machines.correctDates();
  }

  /** In half of the cases the dates stay wrong during the next episodes. */
  private void misdateMinority() {
    machines.correctDates();
    for (SimNode node : machines.minority()) {
      setWrongDate(node);
      if (random.nextBoolean()) {
        machines.restart(node);
      }
    }
    machines.changeLeaders();
    useDates();
    if (random.nextBoolean()) {
      checkLeaderlessWrites();
    }
  }

  private void letAllDatesJump() {
    long error = drawSharedErrorMillis();
    mayBeginOperation();
    machines.setErrorOfAll(error);
    cluster.pass(random.nextLong(1_000));
    if (random.nextBoolean()) {
      machines.changeLeaders();
    } else {
      machines.minority().forEach(machines::restart);
    }
    useDates();
    machines.correctDates();
  }

  /**
   * A majority gets a wrong date while the other nodes are away. The return of the date is no
   * outage, so the administrator dismisses whatever stays undecided.
   */
  private void missAStep() {

    machines.correctDates();
    if (needsDecision) {
      decide();
    }
    mayBeginOperation();
    var step = new AgedMissedStep(cluster, machines, random);
    step.begin();
    useDates();
    mayBeginOperation();
    lifetimes.allowOverdueKeys();
    lifetimes.wasOff(AgedMissedStep.UNSERVED_MILLIS_MAX, Outage.MAY_COUNT);
    step.correct(this::useDates);
    administrator.awaitOperations();
    administrator.decide(TimeCommand.Decision.DISMISS);
  }

  /**
   * Nodes take an earlier date for the correction of an undecided outage, so that is decided first.
   */
  private long drawSharedErrorMillis() {
    long error = machines.drawErrorMillis();
    if (error < 0 && needsDecision) {
      decide();
    }
    return error;
  }

  /** Two nodes never get the same wrong date by chance. */
  private void setWrongDate(SimNode node) {
    long wholeMinutes = machines.drawErrorMillis() / 60_000 * 60_000;
    machines.setError(node, wholeMinutes + 5_000L * (node.ordinal() + 1));
  }

  /** Gives each node the chance to store its date. */
  private void useDates() {
    for (SimNode node : machines.shuffled()) {
      client.write();
      leaderless.useDateOf(node);
    }
    cluster.pass(random.nextLong(1_000, 5_000));
  }

  private void mayBeginOperation() {
    if (random.nextBoolean()) {
      administrator.beginOperation();
    }
  }

  private void decide() {
    var decision = random.nextBoolean() ? TimeCommand.Decision.COUNT : TimeCommand.Decision.DISMISS;
    note(decision.name());
    lifetimes.allowOverdueKeys();
    lifetimes.decided(decision);
    administrator.decide(decision);
    needsDecision = false;
    check();
  }

  private void checkLeaderlessWrites() {
    note("leaderless writes");
    machines.correctDates();
    leaderless.checkThatLaterWritesWin();
  }

  private void check() {
    administrator.awaitOperations();
    lifetimes.demandPunctuality();
    administrator.await("each key is read", client.checkAll()::isEmpty);
  }

  private void note(String episode) {
    context.totals().count("episodes: " + episode);
    context.trace().note("episode", 0, episode.hashCode(), () -> episode);
  }
}
