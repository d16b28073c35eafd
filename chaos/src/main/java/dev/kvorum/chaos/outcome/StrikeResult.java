package dev.kvorum.chaos.outcome;

import dev.kvorum.chaos.schedule.Strike;
import java.util.List;

/**
 * The result of a strike.
 *
 * @param atNanos by the history's clock: when it was carried out or given up
 */
public record StrikeResult(Strike strike, long atNanos, Result result) {

  /** Carried out, or not. */
  public sealed interface Result {}

  /**
   * These nodes were told to end.
   *
   * @param during what was under way, if that was waited for
   */
  public record Killed(List<String> nodes, List<String> during) implements Result {}

  /** Nodes were told to end, but the clients didn't run on without them. It counts as missed. */
  public record Unmet(Killed kill, String why) implements Result {}

  /** No node was killed. */
  public record Missed(String why) implements Result {}

  public boolean isKill() {
    return result instanceof Killed;
  }

  public String description() {
    return switch (result) {
      case Killed(List<String> nodes, List<String> during) ->
          "killed "
              + String.join(", ", nodes)
              + (during.isEmpty() ? "" : " during " + String.join(", ", during));
      case Unmet(Killed kill, String why) ->
          "missed: told " + String.join(", ", kill.nodes()) + " to end, but " + why;
      case Missed(String why) -> "missed: " + why;
    };
  }
}
