package dev.kvorum.operator.live;

import dev.kvorum.operator.api.ExtremeValue;
import java.nio.file.Path;
import java.util.List;

/** Changes between the CRDs of 0.5.0 and the current ones, and waits until they are in force. */
final class ReleasedCrds {

  /** Only the CRDs of 0.5.0 accept these values. That of KVRestore refuses the same in both. */
  private static final List<ExtremeValue> TOO_LARGE =
      ExtremeValue.allOf("spec").stream()
          .filter(each -> each.value().asText().equals("2147483648"))
          .filter(
              each ->
                  each.toString()
                      .matches(
                          "KVKeyspace spec.replicationFactor .*|.*\\.(keep|requestsPerSecond) .*"))
          .toList();

  private ReleasedCrds() {}

  static void install(K3s.Server server, LiveCluster namespace, Path release) {
    server.installCrds(release);
    awaitRefusals(namespace, 0);
  }

  static void upgrade(K3s.Server server, LiveCluster namespace) {
    server.installCrds();
    awaitRefusals(namespace, TOO_LARGE.size());
  }

  private static void awaitRefusals(LiveCluster namespace, int expected) {
    Eventually.that(
        "the API server goes by the other CRDs",
        () ->
            TOO_LARGE.stream()
                    .filter(each -> RawResource.refusal(namespace, each).isPresent())
                    .count()
                == expected,
        () -> TOO_LARGE);
  }
}
