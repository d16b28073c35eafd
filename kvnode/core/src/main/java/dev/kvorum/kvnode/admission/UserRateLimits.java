package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Has an {@link Allowance} for each user with limits. New limits begin without debt. Thread-safe.
 */
public final class UserRateLimits {
  private final Clock clock;
  private final Supplier<Optional<ClusterState>> cluster;
  private volatile Index index = new Index(AccessState.EMPTY.revision(), Map.of());

  private record Index(long revision, Map<String, Allowance> byUser) {}

  public UserRateLimits(Clock clock, Supplier<Optional<ClusterState>> cluster) {
    this.clock = clock;
    this.cluster = cluster;
  }

  public Optional<Allowance> of(String user) {
    if (access().revision() != index.revision()) {
      update();
    }
    return Optional.ofNullable(index.byUser().get(user));
  }

  private synchronized void update() {
    AccessState access = access();
    Map<String, Allowance> byUser = new HashMap<>();
    for (User user : access.users()) {
      Allowance known = index.byUser().get(user.name());
      if (known != null && known.limits().equals(user.limits())) {
        byUser.put(user.name(), known);
      } else if (!user.limits().equals(RateLimits.NONE)) {
        byUser.put(user.name(), new Allowance(user.limits(), clock));
      }
    }
    index = new Index(access.revision(), byUser);
  }

  private AccessState access() {
    return cluster.get().map(ClusterState::access).orElse(AccessState.EMPTY);
  }
}
