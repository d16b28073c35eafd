package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.meta.status.NameState;
import java.util.Optional;

/**
 * Finds the standby that a copier goes on with, or makes one and gives it its first copy. It checks
 * both clusters before it changes anything.
 */
public final class StandbyStart {
  private final Link link;
  private final Choices choices;
  private final FirstCopy firstCopy;

  /**
   * What the user has chosen for a new standby.
   *
   * @param replaces the id of a written keyspace that has the name, and may be retired
   * @param again the id of a standby that is to stay as it is, beside a new one
   */
  public record Choices(
      Optional<EngineKind> engine,
      Optional<Integer> replicas,
      Optional<Integer> shards,
      Optional<Long> replaces,
      Optional<Long> again) {
    public static final Choices NONE =
        new Choices(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
  }

  /** Loads all rows of a cut into a standby as a restore does, and compares the sums. */
  @FunctionalInterface
  public interface FirstCopy {
    /** It renews the leases of the cut and of the standby, and throws if it fails. */
    void load(Cut cut, long standby, int shards);
  }

  StandbyStart(Link link, Choices choices, FirstCopy firstCopy) {
    this.link = link;
    this.choices = choices;
    this.firstCopy = firstCopy;
  }

  Rounds run() {
    NameState target = link.targetState();
    try {
      return run(target);
    } catch (SiteException | CopierException e) {
      target.keyspaces().stream()
          .filter(
              each ->
                  each.standby().phase() == Standby.Phase.FOLLOWING
                      && each.standby().lagsTooMuchAt(target.nowMillis()))
          .forEach(stalled -> report(stalled, target.nowMillis(), e));
      throw e;
    }
  }

  /** Under a supervisor, nobody may read why this process ends. */
  private void report(Keyspace stalled, long nowMillis, RuntimeException failure) {
    try {
      link.commitAtTarget(
          new CopierCommand.Report(
              stalled.id(),
              link.copier(),
              stalled.standby().round(),
              Link.asProblem("its copier can't start: " + failure.getMessage()),
              false,
              nowMillis));
    } catch (SiteException e) {
      failure.addSuppressed(e);
    }
  }

  private Rounds run(NameState target) {
    NameState state = link.sourceState();
    checkLevel(target, "this cluster");
    checkLevel(state, "the source's cluster");
    Keyspace source =
        state
            .holder()
            .orElseThrow(
                () ->
                    CopierException.forNow(
                        "the source's cluster has no keyspace " + link.sourceName(),
                        "'kv keyspaces list' there shows the names."));
    var identity = new StandbySource(state.cluster(), source.id(), source.name());
    if (target.cluster().equals(state.cluster())
        && link.name().equals(source.name())
        && isResultOfThisCommand(source)
        && target.keyspaces().size() == 1) {
      return new Rounds(link, source.id());
    }
    Optional<Keyspace> existing = existing(target, identity);
    if (existing.isPresent()) {
      return goOn(existing.get(), identity);
    }
    checkSource(state, source);
    Optional<Keyspace> holder =
        target
            .holder()
            .filter(
                found ->
                    !found.isRetired()
                        && !identity.equals(
                            new StandbySource(target.cluster(), found.id(), found.name())));
    holder.ifPresent(this::checkHolder);
    target.keyspaces().stream()
        .filter(
            each ->
                each.standby().phase() == Standby.Phase.COPYING
                    && !each.isAbandonedAt(target.nowMillis()))
        .forEach(this::checkAbandoned);
    try (SourceCut cut =
        SourceCut.make(link, identity, source, Standby.FIRST_ROUND, StandbyCut.NONE)) {
      return begin(target, plan(target, identity, source, cut), holder, cut);
    }
  }

  private static void checkLevel(NameState state, String whose) {
    if (state.level() < FeatureLevel.STANDBYS) {
      throw CopierException.forNow(
          "%s has feature level %d, and a standby needs %d"
              .formatted(whose, state.level(), FeatureLevel.STANDBYS),
          "'kv upgrade' there shows what is missing.");
    }
  }

  /**
   * The newest standby that has its first copy, or the keyspace that one of this source has become.
   */
  private Optional<Keyspace> existing(NameState target, StandbySource identity) {
    Optional<Keyspace> promoted =
        target
            .holder()
            .filter(
                holder ->
                    holder.standby().isPromoted() && holder.standby().source().equals(identity))
            .filter(
                holder ->
                    !holder.isRetired() && !choices.replaces().equals(Optional.of(holder.id())));
    return promoted.or(
        () ->
            target.keyspaces().reversed().stream()
                .filter(each -> each.standby().isWaiting() && !each.takesRows())
                .filter(each -> each.id() > choices.again().orElse(-1L))
                .findFirst());
  }

  /** After a switch within one cluster, the promoted keyspace has the source's name. */
  private boolean isResultOfThisCommand(Keyspace source) {
    return source.standby().isPromoted()
        && source.id() > choices.again().orElse(-1L)
        && choices.engine().orElse(source.engine()) == source.engine()
        && choices.replicas().orElse(source.replicationFactor()) == source.replicationFactor()
        && choices.shards().orElse(source.shardsWanted()) == source.shardsWanted();
  }

  /** Two copiers that delete each other's first copy would never finish one. */
  private void checkAbandoned(Keyspace unfinished) {
    link.log()
        .accept("waiting to see whether another copier still loads standby " + unfinished.id());
    if (link.await(
        RestoreLeaseCommand.RENEWAL.plusSeconds(3),
        () ->
            link.targetState()
                .keyspace(unfinished.id())
                .filter(
                    now -> now.leaseEndMillis() != unfinished.leaseEndMillis() || !now.takesRows())
                .isPresent())) {
      throw CopierException.forNow(
          "another copier takes the first copy of standby " + unfinished.id(),
          "A standby needs only one.");
    }
  }

  private Rounds goOn(Keyspace standby, StandbySource identity) {
    StandbySource followed = standby.standby().source();
    if (!followed.equals(identity)) {
      throw CopierException.forGood(
          "standby %d follows %s, and not %s"
              .formatted(standby.id(), followed.describe(), identity.describe()),
          "Nothing was changed. Check --from. If the source was replaced, --again %d begins a new standby beside this one."
              .formatted(standby.id()));
    }
    if (standby.standby().isWaiting()) {
      link.log().accept("standby %d follows %s".formatted(standby.id(), identity.describe()));
    }
    return new Rounds(link, standby.id());
  }

  private static void checkSource(NameState state, Keyspace source) {
    if (source.isLeaderless()) {
      throw CopierException.forGood(
          "the source is leaderless, and has no history that a standby could follow",
          "'kv keyspaces copy' copies it once.");
    }
    if (source.isRetired()) {
      throw CopierException.forNow(
          "the source is retired: a standby serves in its place",
          "Name the cluster that serves the keyspace in --from.");
    }
    if (!source.settings().keeps(HistoryKeeps.RENEWALS)) {
      throw CopierException.forNow(
          "the source has no history with renewals",
          "Turn it on there: kv keyspaces set %s --history 1d --history-keeps renewals"
              .formatted(source.name()));
    }
    if (!source.settings().isOpen() || !state.isConfigured(source)) {
      throw CopierException.forNow(
          "the source is being made, changed or dropped",
          "Try again when 'kv keyspaces list' there shows it as active.");
    }
  }

  /** A keyspace that has the standby's name must not serve beside the source (safety rule F6). */
  private void checkHolder(Keyspace holder) {
    if (holder.isLeaderless() || !holder.settings().isOpen()) {
      throw CopierException.forNow(
          "keyspace %s of this cluster is leaderless, or is being restored or dropped"
              .formatted(holder.name()),
          "--as gives the standby another name.");
    }
    if (!mayRetire(holder)) {
      throw written(holder);
    }
  }

  /** A shard that was never written has no time. */
  private boolean mayRetire(Keyspace holder) {
    if (choices.replaces().equals(Optional.of(holder.id()))) {
      return true;
    }
    try (var cut = new OpenCut(link, link.target(), holder.id(), OpenCut.PATIENT)) {
      return cut.keyspace().shards().stream().allMatch(shard -> shard.stampMillis() == 0);
    }
  }

  private static CopierException written(Keyspace holder) {
    return CopierException.forGood(
        "this cluster has a keyspace %s, which was written".formatted(holder.name()),
        "--as gives the standby another name. --replace-keyspace %d closes that keyspace now, and drops it at the promotion."
            .formatted(holder.id()));
  }

  /** A keyspace that has the name was made for this cluster, so it gives engine and replicas. */
  private StandbyRequests.Plan plan(
      NameState target, StandbySource identity, Keyspace source, SourceCut cut) {
    Keyspace model = target.holder().orElse(source);
    int mostReplicas = target.nodes() % 2 == 0 ? target.nodes() - 1 : target.nodes();
    if (choices.replicas().isEmpty() && model.replicationFactor() > mostReplicas) {
      link.log()
          .accept(
              "the standby's replication factor will be %d: this cluster has too few nodes for %d"
                  .formatted(mostReplicas, model.replicationFactor()));
    }
    return new StandbyRequests.Plan(
        link.name(),
        identity,
        choices.engine().orElse(model.engine()),
        choices.replicas().orElse(Math.min(model.replicationFactor(), mostReplicas)),
        choices.shards().orElse(source.shardsWanted()),
        cut.moment().highestVersion(),
        link.copier());
  }

  private Rounds begin(
      NameState target, StandbyRequests.Plan plan, Optional<Keyspace> holder, SourceCut cut) {
    for (Keyspace unfinished : target.keyspaces()) {
      if (unfinished.standby().phase() == Standby.Phase.COPYING) {
        link.log().accept("deleting the unfinished standby " + unfinished.id());
        link.target().cancel(unfinished.id());
      }
    }
    long id = link.target().begin(plan);
    holder.ifPresent(found -> retire(found, id));
    link.log()
        .accept("standby %d takes its first copy of %s".formatted(id, plan.source().describe()));
    while (!link.target().settle(id, Standby.FIRST_ROUND)) {
      cut.rows().renewIfDue();
    }
    firstCopy.load(cut.rows().cut(), id, plan.shards());
    var rounds = new Rounds(link, id);
    rounds.commit(cut, 0);
    link.log().accept("standby %d follows its source".formatted(id));
    return rounds;
  }

  /** It is checked again while it takes no writes, as a client may just have written to it. */
  private void retire(Keyspace holder, long standby) {
    NameState state = link.targetState();
    var heir = new Handover.Heir(state.cluster(), standby, 0);
    long lastPause = state.keyspace(holder.id()).orElse(holder).handover().pause();
    Keyspace paused =
        link.commitAtTarget(
                new CopierCommand.Pause(holder.id(), lastPause, heir, state.nowMillis()))
            .keyspace(holder.id())
            .filter(now -> now.handover().isPaused())
            .orElseThrow(() -> changed(holder));
    link.awaitShards(link.target(), paused);
    if (!mayRetire(paused)) {
      link.commitAtTarget(new CopierCommand.Resume(holder.id(), paused.handover().pause()));
      link.target().cancel(standby);
      throw written(holder);
    }
    if (link.commitAtTarget(
            new CopierCommand.Retire(holder.id(), paused.handover().pause(), state.nowMillis()))
        .keyspace(holder.id())
        .filter(Keyspace::isRetired)
        .isEmpty()) {
      throw changed(holder);
    }
    link.log()
        .accept(
            "keyspace %s of this cluster is retired, so that no client writes to it"
                .formatted(holder.name()));
  }

  private static CopierException changed(Keyspace holder) {
    return CopierException.forNow(
        "keyspace %s of this cluster has changed meanwhile".formatted(holder.name()), "Try again.");
  }
}
