package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;

/**
 * The meaning of a put, a deletion, a touch or an add. It is the same for a single write, for one
 * in a transaction, and for one that is prepared now and committed later.
 *
 * @param change what becomes of the key; it has no version yet
 * @param outcome for the version that the change gets
 */
record WriteEffect(LockedKey change, LongFunction<Outcome.OfWrite> outcome) {

  /**
   * Evaluates a write, and changes nothing.
   *
   * @param live the stored value of the key, unless it is missing or has expired
   * @param isSingle whether it is outside a transaction: then an add that is out of range still
   *     gives the key its first TTL
   */
  static WriteEffect of(
      Command.Write write,
      Optional<byte[]> live,
      long defaultTtlMillis,
      long nowMillis,
      boolean isSingle) {
    byte[] key = write.key();
    OptionalLong current = VersionedValues.version(live);
    if (!VersionedValues.holds(write.condition(), live)) {
      return none(key, new Outcome.PreconditionFailed(current));
    }
    return switch (write) {
      case Command.Put put when put.keepsTtl() && live.isPresent() ->
          new WriteEffect(
              LockedKey.put(key, put.value(), OptionalLong.empty()), Outcome.Replaced::new);
      case Command.Put put ->
          new WriteEffect(
              LockedKey.put(
                  key, put.value(), OptionalLong.of(put.ttlMillis().orElse(defaultTtlMillis))),
              live.isPresent() ? Outcome.Replaced::new : Outcome.Created::new);
      case Command.Delete _ when live.isEmpty() -> none(key, new Outcome.NothingToDelete());
      case Command.Delete _ -> new WriteEffect(LockedKey.delete(key), Outcome.Deleted::new);
      case Command.Touch _ when live.isEmpty() ->
          none(key, new Outcome.PreconditionFailed(current));
      case Command.Touch touch ->
          new WriteEffect(
              LockedKey.touch(key, touch.ttlMillis()),
              _ -> new Outcome.Replaced(current.getAsLong()));
      case Command.Add add ->
          ofAdd(add, live, add.ttlMillis().orElse(defaultTtlMillis), nowMillis, isSingle);
    };
  }

  private static WriteEffect ofAdd(
      Command.Add add, Optional<byte[]> live, long ttlMillis, long nowMillis, boolean isSingle) {
    return switch (Addition.of(add, live, nowMillis)) {
      case Addition.Failed(Outcome.OutOfRange refused) when isSingle && getsTtl(add, live) -> {
        LockedKey touch = LockedKey.touch(add.key(), ttlMillis);
        OptionalLong left = Addition.timeLeft(add, touch.deadline(live, nowMillis), nowMillis);
        yield new WriteEffect(touch, _ -> new Outcome.OutOfRange(refused.current(), left));
      }
      case Addition.Failed(Outcome.OfWrite failure) -> none(add.key(), failure);
      case Addition.Sum sum -> {
        LockedKey put =
            LockedKey.put(
                add.key(),
                sum.text(),
                keepsDeadline(add, live) ? OptionalLong.empty() : OptionalLong.of(ttlMillis));
        OptionalLong left = Addition.timeLeft(add, put.deadline(live, nowMillis), nowMillis);
        yield new WriteEffect(
            put, version -> new Outcome.Added(version, sum.value(), live.isEmpty(), left));
      }
    };
  }

  private static WriteEffect none(byte[] key, Outcome.OfWrite outcome) {
    return new WriteEffect(LockedKey.read(key), _ -> outcome);
  }

  private static boolean keepsDeadline(Command.Add add, Optional<byte[]> live) {
    return live.isPresent() && !getsTtl(add, live);
  }

  /** Whether the add gives a living key its first deadline. */
  private static boolean getsTtl(Command.Add add, Optional<byte[]> live) {
    return add.ttlIfNone()
        && live.isPresent()
        && StoredValue.deadlineOf(live.get()) == StoredValue.NEVER;
  }
}
