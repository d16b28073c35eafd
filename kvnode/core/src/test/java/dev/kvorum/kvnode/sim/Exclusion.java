package dev.kvorum.kvnode.sim;

import dev.kvorum.kvnode.sim.faults.Fault;
import java.util.List;
import java.util.Set;

/**
 * A fault that no seed has together with a feature or another fault, because Kvorum doesn't promise
 * to survive both.
 *
 * @param page below {@code docs}, where users read that
 * @param reason the words of that page
 */
public record Exclusion(Fault fault, Enum<?> beside, String page, String reason) {

  static final List<Exclusion> ALL =
      List.of(
          new Exclusion(
              Fault.BLACKOUT,
              Feature.RELAXED_SYNC,
              "reference/settings.md",
              "a shard whose nodes all lose power at once stays down"),
          new Exclusion(
              Fault.WIPED_DISK,
              Fault.IMPOSTOR,
              "operate/troubleshooting.md",
              "In two cases no majority can ever admit the suspended nodes"));

  /** Whether a node may lose its data for good beside these faults, in whatever way. */
  public static boolean allowsLostNode(Set<Fault> faults) {
    return allows(Fault.WIPED_DISK, Set.copyOf(faults));
  }

  /** Whether a fault may join these features and faults. */
  static boolean allows(Fault fault, Set<Enum<?>> chosen) {
    return chosen.stream().noneMatch(other -> excludes(fault, other));
  }

  static boolean excludes(Enum<?> one, Enum<?> other) {
    return ALL.stream()
        .anyMatch(
            each ->
                each.fault == one && each.beside == other
                    || each.fault == other && each.beside == one);
  }
}
