package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.sim.faults.FlippedBit;
import java.util.Optional;
import java.util.SplittableRandom;

/** A flipped bit in the log of one node, and what the node may do about it. */
public final class InjectedLogDamage {
  private Optional<FlippedBit> bit = Optional.empty();
  private boolean allowsRepair;

  public boolean isPresent() {
    return bit.isPresent();
  }

  /**
   * Flips a bit while the node is down; returns false if its log has no synced part.
   *
   * @param mayRepair the node's setting; without it the node refuses to start
   */
  public boolean add(SimDisk disk, SplittableRandom random, boolean mayRepair) {
    if (bit.isEmpty()) {
      allowsRepair = mayRepair;
      bit = FlippedBit.choose(disk, random);
      bit.ifPresent(FlippedBit::flip);
    }
    return bit.isPresent();
  }

  boolean isRepairOn() {
    return bit.isEmpty() || allowsRepair;
  }

  boolean isNamedBy(WalDamagedException refusal) {
    return bit.filter(found -> found.isNamedBy(refusal)).isPresent();
  }

  void mend() {
    bit.ifPresent(FlippedBit::flip);
    forget();
  }

  void forget() {
    bit = Optional.empty();
  }
}
