package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds operations that have been blocked for long. While a cluster changes its shape, most things
 * wait a moment for the one before them, which is not worth a log line.
 */
final class StallDetector {

  static final long LONG_NANOS = Duration.ofSeconds(5).toNanos();

  /** By reason: the shards that wait for it come and go. */
  private final Map<String, Long> since = new HashMap<>();

  private final Set<String> told = new HashSet<>();

  void forget() {
    since.clear();
    told.clear();
  }

  /** Operations that are blocked for long now; each is returned once, until it is free. */
  List<BlockedOperation> newlyStalled(List<BlockedOperation> waiting, long now) {
    Set<String> reasons = waiting.stream().map(BlockedOperation::why).collect(Collectors.toSet());
    since.keySet().retainAll(reasons);
    told.retainAll(reasons);
    reasons.forEach(why -> since.putIfAbsent(why, now));
    return waiting.stream()
        .filter(
            each ->
                now - Objects.requireNonNull(since.get(each.why())) >= LONG_NANOS
                    && told.add(each.why()))
        .toList();
  }
}
