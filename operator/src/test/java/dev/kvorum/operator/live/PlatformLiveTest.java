package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Settings that a platform may demand: user ids, labels, a registry, a type of Service. */
@ExtendWith(K3s.class)
class PlatformLiveTest {

  @Test
  void restrictedNamespaceAdmitsNodesWithOtherIdsAndWithNone(LiveCluster cluster) throws Exception {
    restrict(cluster);
    cluster.create(3);
    change(cluster, "{'pod':{'securityContext':{'runAsUser':1000740000}}}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      pods(cluster).forEach(pod -> assertEquals(1000740000, pod.getSecurityContext().getFsGroup()));

      change(
          cluster,
          """
          {'imageRegistry':'mirror.example','pod':{'securityContext':null,'platformIds':true,
           'imagePullPolicy':'Never','env':[{'name':'KVORUM_JAVA_OPTS','value':'-Xss1m'},
             {'name':'IP','valueFrom':{'fieldRef':{'fieldPath':'status.podIP'}}}]}}
          """);
      cluster.awaitDesiredState();
      for (PodSpec pod : pods(cluster)) {
        assertNull(pod.getSecurityContext().getRunAsUser());
        assertNull(pod.getSecurityContext().getFsGroup());
        var container = pod.getContainers().getFirst();
        assertTrue(container.getImage().startsWith("mirror.example/kvorum/kvnode:"));
        assertEquals("Never", container.getImagePullPolicy());
        assertEquals("IP", container.getEnv().getLast().getName());
      }
    }
  }

  @Test
  void restrictedNamespaceAdmitsThePodsOfAllManifests(LiveCluster cluster) throws IOException {
    restrict(cluster);
    var accounts = cluster.client().serviceAccounts().inNamespace(cluster.namespace());
    Eventually.that(
        "pods have an account", () -> accounts.withName("default").get() != null, () -> "");
    List<PodSpec> pods = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("../manifests"))) {
      for (Path file : files.filter(each -> !each.toString().endsWith("crd.yaml")).toList()) {
        for (HasMetadata object : cluster.client().resourceList(Files.readString(file)).items()) {
          var spec = Serialization.jsonMapper().valueToTree(object).findParent("containers");
          if (spec != null) {
            pods.add(Serialization.jsonMapper().treeToValue(spec, PodSpec.class));
            // As with storage.chown, its manifest says to remove this container where volumes don't
            // need it.
            pods.getLast().getInitContainers().removeIf(each -> each.getName().equals("chown"));
            assertNull(pods.getLast().getSecurityContext().getRunAsUser(), file + " has a user");
          }
        }
      }
    }
    assertTrue(pods.size() >= 3, "the operator, the chaos jobs and others");
    for (PodSpec spec : pods) {
      Pod pod =
          new PodBuilder()
              .withNewMetadata()
              .withName("sample")
              .endMetadata()
              .withSpec(spec.edit().withServiceAccountName("default").build())
              .build();
      cluster.client().pods().inNamespace(cluster.namespace()).resource(pod).dryRun().create();
    }
  }

  @Test
  void labelsAndAnnotationsComeAndGoWithoutARestart(LiveCluster cluster) throws Exception {
    cluster.create(3, "storage: {size: 1Gi}", "ingress: {enabled: true}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      List<String> pods = uids(cluster);
      annotate(cluster, cluster.record(), "{'note':'by hand'}");

      change(cluster, "{'commonLabels':{'team':'a','cost':'7'},'commonAnnotations':{'note':'n'}}");
      awaitAll(
          cluster,
          each ->
              "a".equals(each.getLabels().get("team"))
                  && each.getAnnotations().containsKey("note"));
      change(cluster, "{'commonLabels':{'team':'b','cost':null}}");
      awaitAll(
          cluster,
          each ->
              "b".equals(each.getLabels().get("team")) && !each.getLabels().containsKey("cost"));
      change(cluster, "{'commonLabels':null,'commonAnnotations':null}");
      awaitAll(
          cluster,
          each ->
              !each.getLabels().containsKey("team") && !each.getAnnotations().containsValue("n"));

      cluster.awaitDesiredState();
      var journal = cluster.record().getMetadata().getAnnotations();
      assertEquals("by hand", journal.get("note"));
      assertEquals("3", journal.get(ObjectNames.NODES_ANNOTATION));
      assertEquals(pods, uids(cluster));
    }
  }

  @Test
  void certificatesGetTheLabelsToo(LiveCluster cluster) throws Exception {
    // The fake nodes have no TLS.
    cluster.create(
        3,
        "storage: {size: 1Gi}",
        "tls: {nodes: Required}",
        "hibernate: true",
        "commonLabels: {team: a}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.await("CertificatesValid", true);
      assertEquals(List.of("kv-ca", "kv-tls"), cluster.names(Secret.class));
      awaitAll(cluster, each -> each.getLabels().containsKey("team"));
      change(cluster, "{'commonLabels':null}");
      awaitAll(cluster, each -> !each.getLabels().containsKey("team"));
      cluster.await("CertificatesValid", true);
    }
  }

  @Test
  void serviceChangesItsTypeAndBack(LiveCluster cluster) throws Exception {
    cluster.create(
        3,
        "storage: {size: 1Gi}",
        "service: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8],"
            + " labels: {kvorum.dev/cluster: other}, annotations: {scheme: internal}}");
    var services = cluster.client().services().inNamespace(cluster.namespace());
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      Service service = services.withName("kv").require();
      assertEquals("LoadBalancer", service.getSpec().getType());
      assertEquals(List.of("10.0.0.0/8"), service.getSpec().getLoadBalancerSourceRanges());
      assertEquals("internal", service.getMetadata().getAnnotations().get("scheme"));
      assertEquals("kv", service.getMetadata().getLabels().get(ObjectNames.CLUSTER_LABEL));
      assertEquals("ClusterIP", services.withName("kv-peers").require().getSpec().getType());

      change(cluster, "{'service':null}");
      cluster.await("Accepted", true);
      Service plain = services.withName("kv").require();
      assertEquals("ClusterIP", plain.getSpec().getType());
      assertEquals(service.getSpec().getClusterIP(), plain.getSpec().getClusterIP());
      assertNull(plain.getSpec().getPorts().getFirst().getNodePort());
      assertFalse(plain.getMetadata().getAnnotations().containsKey("scheme"));
    }
  }

  private static void awaitAll(LiveCluster cluster, Predicate<ObjectMeta> holds) {
    Eventually.that(
        "all objects follow the spec",
        () -> metadata(cluster).allMatch(holds),
        () -> metadata(cluster).filter(holds.negate()).map(Objects::toString).toList());
  }

  private static Stream<ObjectMeta> metadata(LiveCluster cluster) {
    return Stream.concat(
            OperatorKinds.WRITTEN.stream(), Stream.of(PersistentVolumeClaim.class, Secret.class))
        .flatMap(cluster::objects)
        .map(HasMetadata::getMetadata);
  }

  private static List<PodSpec> pods(LiveCluster cluster) {
    List<PodSpec> pods = cluster.objects(Pod.class).map(Pod::getSpec).toList();
    assertEquals(3, pods.size());
    return pods;
  }

  private static List<String> uids(LiveCluster cluster) {
    return cluster.objects(Pod.class).map(pod -> pod.getMetadata().getUid()).toList();
  }

  private static void restrict(LiveCluster cluster) {
    cluster
        .client()
        .namespaces()
        .withName(cluster.namespace())
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"metadata\":{\"labels\":{\"pod-security.kubernetes.io/enforce\":\"restricted\"}}}");
  }

  private static void annotate(LiveCluster cluster, HasMetadata object, String annotations) {
    String patch = "{'metadata':{'annotations':" + annotations + "}}";
    cluster
        .client()
        .resource(object)
        .patch(PatchContext.of(PatchType.JSON_MERGE), patch.replace('\'', '"'));
  }

  private static void change(LiveCluster cluster, String spec) {
    cluster.patchSpec(spec.replace('\'', '"'));
  }
}
