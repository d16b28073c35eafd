package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The range and epoch of a shard as its own log defines them. This is authoritative for its
 * replicas, while meta's descriptor is the desired state (safety rule 16). Part of the replicated
 * state.
 *
 * <p>Little-endian in the engine: u8 format, u64 shard, its range, u64 epoch, from format 2 on the
 * settings, u8 1 where it is frozen with u64 operation and u64 index, u32 count and each child.
 *
 * @param epoch of the last shard command that was applied
 * @param settings of its keyspace
 * @param children the latest ones that were split off, the newest at the end
 */
public record ShardState(
    long shard,
    HashRange range,
    long epoch,
    ShardSettings settings,
    Optional<Frozen> frozen,
    List<ChildOrigin> children) {

  /** Above this number the oldest is dropped; by then it must not depend on its parent. */
  public static final int CHILDREN_MAX = 8;

  /** The format of a state whose settings are the initial ones. */
  private static final byte PLAIN = 1;

  private static final byte WITH_SETTINGS = 2;

  /**
   * @param operation the merge that it is frozen for
   * @param index of the freeze in the log: the shard's data is complete with it
   */
  public record Frozen(long operation, long index) {}

  public ShardState {
    children = List.copyOf(children);
  }

  /** The first state of a shard. */
  public static ShardState begin(long shard, HashRange range, long epoch) {
    return begin(shard, range, epoch, ShardSettings.INITIAL);
  }

  static ShardState begin(long shard, HashRange range, long epoch, ShardSettings settings) {
    return new ShardState(shard, range, epoch, settings, Optional.empty(), List.of());
  }

  /** The state of a shard when its cluster was formed, for a replica that was a founding member. */
  public static Optional<ShardState> founding(ShardDescriptor shard, boolean founds) {
    return founds
        ? Optional.of(begin(shard.id(), shard.range(), ShardDescriptor.FIRST_EPOCH))
        : Optional.empty();
  }

  /** Whether the shard serves a hash. */
  public boolean serves(int hash) {
    return isServing() && range.contains(hash);
  }

  /**
   * Whether the shard serves at all: not if it is frozen (safety rule 21), closed (A2) or loading.
   */
  public boolean isServing() {
    return frozen.isEmpty() && settings.isOpen();
  }

  /** Whether the shard is loading, and these rows are its own and below its next version. */
  boolean takes(List<BackupRow> rows) {
    return settings.loading()
        && rows.stream()
            .allMatch(
                row ->
                    range.contains(PartitionKey.hash(row.key()))
                        && row.version() <= settings.versionsAbove());
  }

  /**
   * The state after a command at an index of the log. Empty if the command changes nothing, not
   * even the epoch: its epoch was reached before, or its range can't be split off or added here.
   * Meta never asks for such a range; a shard that obeyed would lose keys, and one that halted
   * would lose all of them.
   *
   * @param before empty until the shard has begun
   * @param counters when it is applied
   */
  static Optional<ShardState> after(
      Optional<ShardState> before, ShardCommand command, LogPosition at, Counters counters) {
    return before.isPresent()
        ? before.get().after(command, at, counters)
        : command instanceof ShardCommand.Begin(long epoch, long shard, HashRange range)
            ? Optional.of(begin(shard, range, epoch))
            : Optional.empty();
  }

  private Optional<ShardState> after(ShardCommand command, LogPosition at, Counters before) {
    if (command.epoch() <= epoch) {
      return Optional.empty();
    }
    return switch (command) {
      case ShardCommand.Begin _ -> Optional.empty(); // from a leader that had not applied the first
      case ShardCommand.Compare _ -> Optional.empty();
      case ShardCommand.Split(long next, ChildShard child) ->
          canSplitOff(child.range())
              ? Optional.of(
                  new ShardState(
                      shard,
                      new HashRange(range.from(), child.range().from()),
                      next,
                      settings,
                      frozen,
                      with(new ChildOrigin(at, before, settings, child))))
              : Optional.empty();
      case ShardCommand.Freeze(long next, long operation) ->
          Optional.of(
              new ShardState(
                  shard,
                  range,
                  next,
                  settings,
                  Optional.of(new Frozen(operation, at.index())),
                  children));
      case ShardCommand.Unfreeze(long next) ->
          Optional.of(new ShardState(shard, range, next, settings, Optional.empty(), children));
      case ShardCommand.Absorb(long next, long donor, HashRange added, long _) ->
          canAdd(added)
              ? Optional.of(
                  new ShardState(shard, range.join(added), next, settings, frozen, without(donor)))
              : Optional.empty();
      case ShardCommand.Configure(long next, ShardSettings changed) ->
          Optional.of(new ShardState(shard, range, next, changed, frozen, children));
    };
  }

  private boolean canSplitOff(HashRange upper) {
    return frozen.isEmpty() && range.from() < upper.from() && upper.to() == range.to();
  }

  private boolean canAdd(HashRange neighbour) {
    return frozen.isEmpty() && (neighbour.from() == range.to() || neighbour.to() == range.from());
  }

  private List<ChildOrigin> with(ChildOrigin newest) {
    List<ChildOrigin> all = new ArrayList<>(children);
    if (all.size() == CHILDREN_MAX) {
      all.removeFirst();
    }
    all.add(newest);
    return all;
  }

  private List<ChildOrigin> without(long child) {
    return children.stream().filter(childOrigin -> childOrigin.child().id() != child).toList();
  }

  public byte[] encode() {
    byte format = isPlain() ? PLAIN : WITH_SETTINGS;
    WireBuffer out = new WireBuffer().u8(format).u64(shard).hashes(range).u64(epoch);
    if (format == WITH_SETTINGS) {
      out.settings(settings);
    }
    out.u8(frozen.isPresent() ? 1 : 0);
    frozen.ifPresent(since -> out.u64(since.operation()).u64(since.index()));
    out.u32(children.size());
    children.forEach(childOrigin -> childOrigin.encode(out, format == WITH_SETTINGS));
    return out.done();
  }

  private boolean isPlain() {
    return settings.equals(ShardSettings.INITIAL)
        && children.stream().allMatch(child -> child.settings().equals(ShardSettings.INITIAL));
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static ShardState decode(byte[] bytes) {
    boolean hasSettings = bytes.length > 0 && bytes[0] == WITH_SETTINGS;
    return WireBuffer.read(
        bytes,
        "a shard's state",
        hasSettings ? WITH_SETTINGS : PLAIN,
        in -> state(in, hasSettings));
  }

  /**
   * The positions of the latest splits, the newest at the end, read from the sorted pairs of a
   * snapshot. Empty for a snapshot of meta.
   */
  public static List<LogPosition> splitsIn(Iterator<KeyValue> snapshot) {
    while (snapshot.hasNext()) {
      KeyValue pair = snapshot.next();
      int order = Arrays.compareUnsigned(pair.key(), EngineKeys.SHARD);
      if (order == 0) {
        return decode(pair.value()).children().stream().map(ChildOrigin::split).toList();
      }
      if (order > 0) {
        return List.of();
      }
    }
    return List.of();
  }

  private static ShardState state(ByteBuffer in, boolean hasSettings) {
    long shard = in.getLong();
    HashRange range = WireBuffer.hashes(in);
    long epoch = in.getLong();
    ShardSettings settings = hasSettings ? WireBuffer.settings(in) : ShardSettings.INITIAL;
    Optional<Frozen> frozen =
        WireBuffer.flag(in)
            ? Optional.of(new Frozen(in.getLong(), in.getLong()))
            : Optional.empty();
    List<ChildOrigin> children = new ArrayList<>();
    for (int count = WireBuffer.count(in); count > 0; count--) {
      children.add(ChildOrigin.decode(in, hasSettings));
    }
    return new ShardState(shard, range, epoch, settings, frozen, children);
  }
}
