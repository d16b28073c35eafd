package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.FlakyConnection;
import dev.kvorum.operator.OperatorSetup;
import dev.kvorum.operator.OperatorStart;
import dev.kvorum.operator.Time;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.OperatorMetrics;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An operator starts without its API server, and without its rights in a namespace. */
@ExtendWith(K3s.class)
class StartLiveTest {
  @Test
  void waitsForTheApiServerAndTakesANamespaceUpWhenItsRightsAreBack(
      LiveCluster cluster, K3s.Server server) throws Exception {
    var binding =
        cluster
            .client()
            .resources(RoleBinding.class)
            .inNamespace(cluster.namespace())
            .withName("kvorum-operator");
    RoleBinding rights =
        binding
            .require()
            .edit()
            .editMetadata()
            .withResourceVersion(null)
            .withUid(null)
            .endMetadata()
            .build();
    binding.delete();
    try (FlakyConnection wire = server.wire();
        KubernetesClient client = OperatorSetup.clientBuilder(server.through(wire)).build()) {
      var setup = new OperatorSetup("live", Set.of(cluster.namespace()), "");
      var start =
          new OperatorStart(
              () -> setup.operator(client, new NodeAdminClient(), new OperatorMetrics()));
      var started = new FutureTask<>(start::run);
      wire.cut();
      Thread.ofPlatform().daemon().start(started);
      Time.pass(Duration.ofSeconds(3));
      assertFalse(started.isDone());
      wire.mend();

      Operator operator = started.get(2, TimeUnit.MINUTES);
      try {
        assertTrue(start.isLive());
        assertFalse(start.isReady());
        cluster.create(3);
        var restore = LiveRestore.create(cluster, "drill", "");
        cluster.client().resource(rights).create();

        Eventually.that(
            "the cluster has its StatefulSet", () -> cluster.set() != null, cluster::status);
        restore.await("Waiting", "ClusterNotReady");
        Eventually.that("it is ready", start::isReady, cluster::status);
      } finally {
        operator.stop();
      }
    }
  }
}
