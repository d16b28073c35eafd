package dev.kvorum.kvnode.shard.machine.query;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** How fresh the answer to a read must be. */
@SuppressWarnings("ClassInitializationDeadlock") // only this interface creates a Linearizable
public sealed interface Consistency {

  /**
   * At least as new as every write that was acknowledged before the read began; confirmed by a
   * round trip to a majority.
   */
  record Linearizable() implements Consistency {}

  /**
   * The same, guaranteed by the leader's lease: no round, but it assumes that clocks run at about
   * the same speed.
   */
  record Lease() implements Consistency {}

  /** The state of this replica, not older than {@code maxStaleness} if that is given. */
  record Stale(Optional<Duration> maxStaleness) implements Consistency {}

  /** Whether any replica may answer alone, which can't say how old its state is. */
  static boolean isOfOneReplica(Consistency consistency) {
    return consistency instanceof Stale(var maxStaleness) && maxStaleness.isEmpty();
  }

  Consistency LINEARIZABLE = new Linearizable();

  /** As bytes: u8 kind, then the optional bound of the staleness in nanoseconds. */
  default WireBuffer encode(WireBuffer out) {
    return switch (this) {
      case Linearizable _ -> out.u8(0).optional(OptionalLong.empty());
      case Lease _ -> out.u8(1).optional(OptionalLong.empty());
      case Stale(Optional<Duration> bound) ->
          out.u8(2)
              .optional(
                  bound.isPresent()
                      ? OptionalLong.of(bound.get().toNanos())
                      : OptionalLong.empty());
    };
  }

  static Consistency decode(ByteBuffer in) {
    byte kind = in.get();
    OptionalLong bound = WireBuffer.optional(in);
    if (kind != 2 && bound.isPresent()) {
      throw new IllegalArgumentException("consistency " + kind + " with a bound");
    }
    return switch (kind) {
      case 0 -> LINEARIZABLE;
      case 1 -> new Lease();
      case 2 ->
          new Stale(
              bound.isPresent()
                  ? Optional.of(Duration.ofNanos(bound.getAsLong()))
                  : Optional.empty());
      default ->
          throw new IllegalArgumentException("consistency " + kind + ": from a newer version");
    };
  }
}
