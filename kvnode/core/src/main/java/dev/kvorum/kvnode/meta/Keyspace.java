package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A named set of keys with shards of its own.
 *
 * @param name unique. That of a dropped one ends with {@code ~} and its id, so that another may
 *     have the name; that of one that is restored to replace another ends with {@code +} and its id
 * @param replicationFactor the replicas that each shard is to have; after a change they follow one
 *     by one
 * @param shardsWanted the number of shards that was asked for last; the shards of the map may still
 *     be others
 * @param id never reused; {@link #FIRST} for the one that the cluster was formed with
 * @param settings that its shards are to have
 * @param quotaBytes of all its replicas: above it, puts are refused; 0: no quota
 * @param full whether it is above its quota
 * @param hoursLeft after it was dropped, until its data is deleted
 * @param mode how its replicas agree
 * @param awaitsName whether it takes its {@link #plainName} as soon as the keyspace that has it is
 *     closed
 * @param logWrites whether nodes log the writes that clients send them
 * @param leaseEndMillis while it is copied from a running cluster: the date after which the client
 *     of that copy counts as gone; otherwise 0
 * @param standby its state as a standby, which is named like a keyspace that is to replace another
 * @param handover its state as the source of a switch
 */
public record Keyspace(
    String name,
    EngineKind engine,
    int replicationFactor,
    int shardsWanted,
    @OmittedIfDefault long id,
    @OmittedIfDefault long createdAtMillis,
    @OmittedIfDefault ShardSettings settings,
    @OmittedIfDefault long quotaBytes,
    @OmittedIfDefault boolean full,
    @OmittedIfDefault long hoursLeft,
    @OmittedIfDefault KeyspaceMode mode,
    @OmittedIfDefault boolean awaitsName,
    @OmittedIfDefault boolean logWrites,
    @OmittedIfDefault long leaseEndMillis,
    @OmittedIfDefault Standby standby,
    @OmittedIfDefault Handover handover) {
  /** The id of the keyspace that the cluster was formed with. */
  public static final long FIRST = 0;

  /** The form that a name must have. */
  public static final String NAME_FORM =
      "has up to 63 characters of a-z, 0-9 and -, and begins with a letter.";

  /**
   * How long the data of a dropped or replaced keyspace is kept, unless a request says otherwise.
   */
  public static final Duration KEPT = Duration.ofDays(7);

  private static final char DROPPED = '~';
  private static final char REPLACING = '+';
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");

  /** A new keyspace. */
  public Keyspace(
      String name,
      EngineKind engine,
      int replicationFactor,
      int shardsWanted,
      long id,
      long createdAtMillis,
      ShardSettings settings,
      long quotaBytes,
      KeyspaceMode mode) {
    this(
        name,
        engine,
        replicationFactor,
        shardsWanted,
        id,
        createdAtMillis,
        settings,
        quotaBytes,
        false,
        0,
        mode,
        false,
        false,
        0,
        Standby.NONE,
        Handover.NONE);
  }

  /** The keyspace that a cluster is formed with. */
  public static Keyspace first(String name, EngineKind engine, int replicationFactor, int shards) {
    return new Keyspace(
        name,
        engine,
        replicationFactor,
        shards,
        FIRST,
        0,
        ShardSettings.INITIAL,
        0,
        KeyspaceMode.RAFT);
  }

  /** Whether a keyspace may get this name. It is never a number, so that paths may have either. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  public boolean isLeaderless() {
    return mode == KeyspaceMode.LEADERLESS;
  }

  /** Whether its name is free, and nobody can reach its data. */
  public boolean isDropped() {
    return name.indexOf(DROPPED) >= 0;
  }

  /**
   * Whether it is being restored, and nobody has asked to open it. After its first copy, a standby
   * is out of reach for the commands of restores (safety rule F5).
   */
  public boolean takesRows() {
    return settings.loading() && !awaitsName && !hasFirstCopy();
  }

  private boolean hasFirstCopy() {
    return standby.isWaiting() && standby.phase() != Standby.Phase.COPYING;
  }

  /**
   * Of a standby: no write of its source has a higher version, even if the source has gone on since
   * the last round (safety rule B7).
   */
  public long versionOfSourceAt(long atMillis) {
    StandbyCut last = standby.committed();
    return Math.max(last.highestVersion(), settings.versionsAbove())
        + NextIds.versionsIn(last.ageMillisAt(atMillis));
  }

  /** A standby with the settings that its source had in the last round. */
  public Keyspace withSettingsOfSource() {
    StandbyCut.Settings source = standby.committed().settings();
    boolean fitsEngine =
        engine != EngineKind.MEMORY || source.historyKeeps() != HistoryKeeps.VALUES;
    return with(settings
            .withDefaultTtl(source.defaultTtlMillis())
            .withHistory(
                source.historyMillis(), fitsEngine ? source.historyKeeps() : HistoryKeeps.RENEWALS))
        .withQuota(source.quotaFor(replicationFactor), false)
        .loggingWrites(source.logWrites());
  }

  /** Whether {@code kv keyspaces copy} is loading it. */
  public boolean isUnfinishedCopy() {
    return takesRows() && leaseEndMillis != 0 && !standby.isWaiting();
  }

  /** Whether it is closed for a standby, and keeps its name. */
  public boolean isRetired() {
    return handover.phase() == Handover.Phase.RETIRED && !isDropped();
  }

  /** Whether a user has made it read-only, and not only a switch. */
  public boolean wantsReadOnly() {
    return handover.isPaused() ? handover.wasReadOnly() : settings.readOnly();
  }

  /** Whether it has the name by which clients reach it. */
  public boolean hasPlainName() {
    return name.equals(plainName());
  }

  /** The name that it had before it was dropped, or that it is to take from another keyspace. */
  public String plainName() {
    int end = Math.max(name.indexOf(DROPPED), name.indexOf(REPLACING));
    return end < 0 ? name : name.substring(0, end);
  }

  String nameWhenDropped() {
    return plainName() + DROPPED + id;
  }

  String nameWhileReplacing() {
    return plainName() + REPLACING + id;
  }

  /** A dropped or retired keyspace keeps its quota for an undrop, but takes no puts anyway. */
  public boolean hasQuotaInEffect() {
    return quotaBytes > 0 && !isDropped() && !isRetired();
  }

  /** Whether it is being copied by a client that has not renewed its lease in time. */
  public boolean isAbandonedAt(long nowMillis) {
    return takesRows() && leaseEndMillis != 0 && nowMillis > leaseEndMillis;
  }

  Keyspace wanting(int shards) {
    return change(copy -> copy.shardsWanted = shards);
  }

  Keyspace named(String other) {
    return change(copy -> copy.name = other);
  }

  Keyspace with(ShardSettings other) {
    return change(copy -> copy.settings = other);
  }

  Keyspace withQuota(long bytes, boolean reached) {
    return change(
        copy -> {
          copy.quotaBytes = bytes;
          copy.full = reached;
        });
  }

  Keyspace keptFor(long hours) {
    return change(copy -> copy.hoursLeft = hours);
  }

  Keyspace withReplicationFactor(int replicas) {
    return change(copy -> copy.replicationFactor = replicas);
  }

  Keyspace awaitingName(boolean awaits) {
    return change(copy -> copy.awaitsName = awaits);
  }

  Keyspace loggingWrites(boolean logs) {
    return change(copy -> copy.logWrites = logs);
  }

  Keyspace with(Standby other) {
    return change(copy -> copy.standby = other);
  }

  Keyspace with(Handover other) {
    return change(copy -> copy.handover = other);
  }

  /** Neither paused nor retired. That doesn't open it. */
  Keyspace withoutHandover() {
    return with(settings.withReadOnly(wantsReadOnly())).with(handover.in(Handover.Phase.RESUMED));
  }

  /** Closed, so that its name becomes free. */
  Keyspace dropping() {
    Keyspace closed = with(settings.close()).withoutHandover();
    return handover.isComplete() ? closed.with(handover.in(Handover.Phase.DISCARDED)) : closed;
  }

  Keyspace leasedUntil(long millis) {
    return change(copy -> copy.leaseEndMillis = millis);
  }

  /** The keyspace when it is opened: its writes get versions above this one. */
  Keyspace openedAbove(long version) {
    return with(settings.openAbove(version))
        .withoutHandover()
        .keptFor(0)
        .awaitingName(false)
        .leasedUntil(0);
  }

  /** Its engine, its id and its mode stay for ever. */
  private Keyspace change(Consumer<Copy> setter) {
    var copy = new Copy(this);
    setter.accept(copy);
    return new Keyspace(
        copy.name,
        engine,
        copy.replicationFactor,
        copy.shardsWanted,
        id,
        createdAtMillis,
        copy.settings,
        copy.quotaBytes,
        copy.full,
        copy.hoursLeft,
        mode,
        copy.awaitsName,
        copy.logWrites,
        copy.leaseEndMillis,
        copy.standby,
        copy.handover);
  }

  /** The members that may change. */
  private static final class Copy {
    private String name;
    private int replicationFactor;
    private int shardsWanted;
    private ShardSettings settings;
    private long quotaBytes;
    private boolean full;
    private long hoursLeft;
    private boolean awaitsName;
    private boolean logWrites;
    private long leaseEndMillis;
    private Standby standby;
    private Handover handover;

    Copy(Keyspace keyspace) {
      name = keyspace.name;
      replicationFactor = keyspace.replicationFactor;
      shardsWanted = keyspace.shardsWanted;
      settings = keyspace.settings;
      quotaBytes = keyspace.quotaBytes;
      full = keyspace.full;
      hoursLeft = keyspace.hoursLeft;
      awaitsName = keyspace.awaitsName;
      logWrites = keyspace.logWrites;
      leaseEndMillis = keyspace.leaseEndMillis;
      standby = keyspace.standby;
      handover = keyspace.handover;
    }
  }
}
