package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The API server accepts each status that the operator writes while the specs of all four resources
 * change at random, among random events. {@code -Dlive.seed} repeats the choices, but not their
 * moments.
 */
@ExtendWith(K3s.class)
class RandomWalkLiveTest {

  private static final int STEPS = Integer.getInteger("live.steps", 30);

  static LongStream seeds() {
    return LongStream.iterate(Long.getLong("live.seed", 1), seed -> seed + 1)
        .limit(Integer.getInteger("live.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachStatusIsAccepted(long seed, LiveCluster cluster) throws Exception {
    var random = new SplittableRandom(seed);
    var changes = new RandomChanges(cluster, random);
    List<String> walk = new ArrayList<>();
    walk.add(changes.create(seed));
    try (LiveOperator operator = cluster.startOperator()) {
      for (int step = 0; step < STEPS; step++) {
        walk.addAll(changes.next());
        // The second reconciliation is the first to see what the change has made.
        int due = operator.statusWrites("kvclusters") + 2;
        new LiveBackups(cluster)
            .until(
                "all statuses are current after " + walk,
                () ->
                    !operator.refusedStatuses().isEmpty()
                        || operator.statusWrites("kvclusters") >= due && areCurrent(cluster));
        assertEquals(List.of(), operator.refusedStatuses(), walk::toString);
      }
      for (String kind : List.of("kvkeyspaces", "kvusers", "kvrestores")) {
        assertFalse(operator.statusWrites(kind) == 0, kind);
      }
    }
  }

  private static boolean areCurrent(LiveCluster cluster) {
    return Stream.of(KVCluster.class, KVKeyspace.class, KVUser.class, KVRestore.class)
        .flatMap(kind -> new LiveBackups(cluster).all(kind).list().getItems().stream())
        .filter(each -> !each.isMarkedForDeletion())
        .allMatch(RandomWalkLiveTest::isCurrent);
  }

  private static boolean isCurrent(HasMetadata resource) {
    return Serialization.jsonMapper()
            .valueToTree(resource)
            .at("/status/observedGeneration")
            .asLong()
        == resource.getMetadata().getGeneration();
  }
}
