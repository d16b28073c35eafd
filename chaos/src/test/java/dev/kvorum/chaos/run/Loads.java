package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.ClusterCredentials;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Loads for tests that send none. */
final class Loads {

  private Loads() {}

  static Load with(ClusterCredentials credentials) {
    return with(credentials, 1);
  }

  static Load with(ClusterCredentials credentials, int perSecond) {
    return new Load(
        List.of(URI.create("http://127.0.0.1:8080")),
        1,
        1,
        perSecond,
        Duration.ofSeconds(1),
        Load.Naming.NEVER,
        "chaos/",
        Optional.empty(),
        Load.DEFAULT_KEYSPACE,
        credentials);
  }
}
