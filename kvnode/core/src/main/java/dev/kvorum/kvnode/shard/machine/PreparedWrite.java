package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;
import java.util.OptionalLong;

/** A write whose condition holds: its lock, and the outcome that a commit gives it. */
record PreparedWrite(LockedKey lock, Outcome outcome) {
  /**
   * @param live the stored value of the key, unless it is missing
   * @param version that is reserved for the write
   */
  static PreparedWrite of(
      Command.Write write,
      Optional<byte[]> live,
      long version,
      long defaultTtlMillis,
      long nowMillis) {
    byte[] key = write.key();
    return switch (write) {
      case Command.Put put ->
          new PreparedWrite(
              put(
                  key,
                  put.value(),
                  OptionalLong.of(put.ttlMillis().orElse(defaultTtlMillis)),
                  version),
              live.isPresent() ? new Outcome.Replaced(version) : new Outcome.Created(version));
      case Command.Delete _ when live.isEmpty() ->
          new PreparedWrite(LockedKey.read(key), new Outcome.NothingToDelete());
      case Command.Delete _ ->
          new PreparedWrite(LockedKey.delete(key, version), new Outcome.Deleted(version));
      case Command.Touch touch ->
          new PreparedWrite(
              LockedKey.touch(key, touch.ttlMillis()),
              new Outcome.Replaced(StoredValue.versionOf(live.orElseThrow())));
      case Command.Add add -> {
        var sum = (Addition.Sum) Addition.of(add, live, nowMillis);
        OptionalLong ttl =
            VersionedValues.keepsDeadline(add, live)
                ? OptionalLong.empty()
                : OptionalLong.of(add.ttlMillis().orElse(defaultTtlMillis));
        LockedKey lock = put(key, sum.text(), ttl, version);
        OptionalLong left = Addition.timeLeft(add, lock.deadline(live, nowMillis), nowMillis);
        yield new PreparedWrite(
            lock, new Outcome.Added(version, sum.value(), live.isEmpty(), left));
      }
    };
  }

  private static LockedKey put(byte[] key, byte[] value, OptionalLong ttlMillis, long version) {
    return new LockedKey(key, LockedKey.Intent.PUT, value, ttlMillis, version);
  }
}
