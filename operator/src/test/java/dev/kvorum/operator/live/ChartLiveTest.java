package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.chart.Helm;
import dev.kvorum.operator.chart.Program;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Upgrades and uninstalls of a release whose chart created a cluster. */
@ExtendWith(K3s.class)
@Isolated("an uninstall takes the roles of the others' operators away")
class ChartLiveTest {

  @TempDir Path scratch;

  /** Restores the roles, which an uninstall deletes and other tests need. */
  @AfterEach
  void grantAgain(K3s.Server server) {
    server.grant();
  }

  @Test
  void clusterOutlivesForgottenValuesAndTheRelease(K3s.Server server) throws Exception {
    String namespace = server.namespace();
    List<String> install = List.of("install", "kvorum", "../helm/kvorum", "--take-ownership");
    List<String> upgrade = List.of("upgrade", "kvorum", "../helm/kvorum");
    List<String> first =
        List.of("operator.replicas=0", "crd.install=false", "cluster.enabled=true");
    done(helm(server, namespace, install, first));
    KVCluster cluster = cluster(server, namespace);
    assertEquals(4, cluster.getSpec().shards());
    assertEquals(false, cluster.getSpec().ingress().enabled());

    List<String> shards = List.of("cluster.spec.shards=8");
    Program.Answer forgetful = helm(server, namespace, upgrade, shards);
    assertEquals(1, forgetful.exit(), forgetful.out());
    assertTrue(forgetful.err().contains("KVCluster demo came with this release"), forgetful.err());
    assertTrue(forgetful.err().contains("add --reset-then-reuse-values"), forgetful.err());

    List<String> mindful = new ArrayList<>(upgrade);
    mindful.add("--reset-then-reuse-values");
    done(helm(server, namespace, mindful, shards));
    assertEquals(8, cluster(server, namespace).getSpec().shards());
    assertEquals(Access.Mode.ENFORCED, cluster(server, namespace).getSpec().access().mode());

    done(helm(server, namespace, List.of("uninstall", "kvorum"), List.of()));
    assertEquals(8, cluster(server, namespace).getSpec().shards());

    List<String> again = new ArrayList<>(first);
    again.add("cluster.spec.shards=16");
    done(helm(server, namespace, install, again));
    KVCluster taken = cluster(server, namespace);
    assertEquals(16, taken.getSpec().shards());
    assertEquals(cluster.getMetadata().getUid(), taken.getMetadata().getUid());
    done(helm(server, namespace, List.of("uninstall", "kvorum"), List.of()));
  }

  @Test
  void openClusterStaysOpenWhereNewOnesAreClosed(K3s.Server server) throws Exception {
    String namespace = server.namespace();
    List<String> values =
        List.of("operator.replicas=0", "crd.install=false", "cluster.enabled=true");
    List<String> asBefore = new ArrayList<>(values);
    asBefore.add("cluster.closed=false");
    List<String> install = List.of("install", "kvorum", "../helm/kvorum", "--take-ownership");
    done(helm(server, namespace, install, asBefore));
    try {
      done(helm(server, namespace, List.of("upgrade", "kvorum", "../helm/kvorum"), values));
      assertNull(cluster(server, namespace).getSpec().tls());
      assertNull(cluster(server, namespace).getSpec().access());
    } finally {
      done(helm(server, namespace, List.of("uninstall", "kvorum"), List.of()));
    }
  }

  @Test
  void firstInstallationWithAClusterSaysWhatToDo(K3s.Server server) throws Exception {
    var crd =
        server.client().resources(CustomResourceDefinition.class).withName("kvclusters.kvorum.dev");
    crd.delete();
    try {
      Eventually.that(
          "the kind goes",
          () ->
              crd.get() == null
                  && server.client().getApiResources("kvorum.dev/v1alpha1").getResources().stream()
                      .noneMatch(each -> each.getName().equals("kvclusters")),
          crd::get);
      List<String> install = List.of("install", "kvorum", "../helm/kvorum", "--dry-run=server");
      Program.Answer answer = helm(server, "default", install, List.of("cluster.enabled=true"));
      assertEquals(1, answer.exit(), answer.out());
      assertTrue(answer.err().contains("install with cluster.enabled=false first"), answer.err());
    } finally {
      server.installCrds();
    }
  }

  private static KVCluster cluster(K3s.Server server, String namespace) {
    return server
        .client()
        .resources(KVCluster.class)
        .inNamespace(namespace)
        .withName("demo")
        .require();
  }

  private static void done(Program.Answer answer) {
    assertEquals(0, answer.exit(), answer.err());
  }

  /**
   * @param values each as {@code name=value}
   */
  private Program.Answer helm(
      K3s.Server server, String namespace, List<String> command, List<String> values)
      throws Exception {
    Path access = scratch.resolve("kubeconfig");
    Files.writeString(access, server.kubeconfig());
    List<String> arguments = new ArrayList<>(command);
    arguments.addAll(List.of("--kubeconfig", access.toString(), "--namespace", namespace));
    values.forEach(value -> arguments.addAll(List.of("--set", value)));
    return Helm.orSkip(scratch).run(arguments);
  }
}
