package dev.kvorum.kvnode.meta.balance;

import static dev.kvorum.kvnode.meta.ClusterState.DEFAULT_KEYSPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReshardForecastTest {

  private static final int TICKS_MAX = 4_000;

  /** Each split adds a shard, and each merge takes one away. */
  @ParameterizedTest
  @CsvSource({"6, 7", "7, 6", "4, 8", "8, 2", "4, 6", "1, 5", "3, 3"})
  void theBalancerTakesTheStepsOfTheForecast(int before, int wanted) {
    var model = new ModelCluster(new BalancerFixture(3, 3, before).state, new SplittableRandom(1));
    var forecast = ReshardForecast.of(model.state(), DEFAULT_KEYSPACE, wanted);
    Set<Long> everSeen = new HashSet<>(shardIds(model));

    model.commit(
        new WantShards(DEFAULT_KEYSPACE, wanted, "asked", OperationImpact.NONE, model.now()));
    for (int tick = 0; tick < TICKS_MAX && !model.state().operations().isEmpty(); tick++) {
      model.tick();
      everSeen.addAll(shardIds(model));
      assertTrue(shardIds(model).size() <= forecast.shardsAtMost());
    }

    assertEquals(wanted, shardIds(model).size());
    assertEquals(everSeen.size() - before, forecast.splits());
    assertEquals(everSeen.size() - wanted, forecast.merges());
  }

  private static Set<Long> shardIds(ModelCluster model) {
    return model.state().shardsOf(DEFAULT_KEYSPACE).stream()
        .map(shard -> shard.id())
        .collect(Collectors.toSet());
  }
}
