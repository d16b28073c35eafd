package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart renders the same objects as manifests/ and rbac/, and refuses wrong values. */
class ChartTest {

  /** The files that match the chart's default values and an open cluster. */
  private static final List<String> PLAIN =
      List.of(
          "manifests/00-crd.yaml",
          "manifests/00-keyspace-crd.yaml",
          "manifests/00-restore-crd.yaml",
          "manifests/00-standby-crd.yaml",
          "manifests/00-user-crd.yaml",
          "manifests/10-operator.yaml",
          "manifests/20-cluster.yaml",
          "rbac/10-operator-serviceaccount.yaml",
          "rbac/11-operator-clusterrole.yaml",
          "rbac/12-operator-clusterrolebinding.yaml",
          "rbac/13-operator-lease-role.yaml",
          "rbac/14-operator-lease-rolebinding.yaml",
          "rbac/15-operator-machines-clusterrole.yaml",
          "rbac/16-operator-machines-clusterrolebinding.yaml",
          "rbac/17-view-clusterrole.yaml",
          "rbac/18-edit-clusterrole.yaml",
          "rbac/19-operator-secrets-clusterrole.yaml",
          "rbac/19-operator-secrets-clusterrolebinding.yaml");

  private static final List<String> RELEASE_LABELS =
      List.of("app.kubernetes.io/managed-by", "app.kubernetes.io/version", "helm.sh/chart");

  @TempDir Path scratch;

  @Test
  void theNotesSayWhatToDeleteBeforeTheNamespaceOfTheOperator() throws Exception {
    Helm helm = Helm.orSkip(scratch);
    String rest = "  kubectl -n kvorum-system delete kv,kvuser,kvkeyspace --all\n";
    assertTrue(
        helm.notes("cluster.enabled=true")
            .contains("  kubectl -n kvorum-system delete kvuser demo-app\n" + rest));
    for (String other : List.of("cluster.closed=false", "cluster.namespace=shop")) {
      String notes = helm.notes("cluster.enabled=true", other);
      assertTrue(notes.contains(rest), notes);
      assertFalse(notes.contains("delete kvuser demo-app"), notes);
    }
  }

  @Test
  void chartRendersWhatTheManifestsHave() throws Exception {
    Map<String, JsonNode> rendered = new TreeMap<>();
    for (JsonNode object : rendered("cluster.enabled=true", "cluster.closed=false")) {
      if (!annotation(object, "helm.sh/hook").equals("test")) {
        rendered.put(name(object), withoutRelease(object));
      }
    }
    Map<String, JsonNode> plain = new TreeMap<>();
    for (String file : PLAIN) {
      JsonNode object = Yaml.file(file);
      plain.put(name(object), object);
    }
    assertEquals(plain.keySet(), rendered.keySet());
    for (var each : plain.entrySet()) {
      assertEquals(
          Yaml.sorted(each.getValue()), Yaml.sorted(rendered.get(each.getKey())), each.getKey());
    }
  }

  @Test
  void operatorOfSomeNamespacesMayDoNothingElsewhere() throws Exception {
    List<JsonNode> objects = rendered("operator.namespaces={shop,orders,shop}");
    List<String> bindings =
        objects.stream()
            .filter(object -> object.at("/roleRef/name").asText().equals("kvorum-operator"))
            .map(object -> kind(object) + " in " + object.at("/metadata/namespace").asText())
            .toList();
    assertEquals(List.of("RoleBinding in shop", "RoleBinding in orders"), bindings);
  }

  @Test
  void newClusterIsTheClosedSample() throws Exception {
    List<JsonNode> sample = Yaml.documents(Yaml.text("manifests/21-cluster-closed.yaml"));
    List<JsonNode> objects =
        rendered(
            "cluster.enabled=true", "cluster.namespace=shop", "cluster.spec.ingress.plain=true");
    assertEquals(one(sample, "KVCluster").path("spec"), one(objects, "KVCluster").path("spec"));
    assertEquals(
        one(sample, "KVUser").at("/spec/grants"), one(objects, "KVUser").at("/spec/grants"));
    JsonNode test = one(objects, "Pod");
    assertEquals("shop", test.at("/metadata/namespace").asText());
    assertEquals(List.of("demo-user-app"), test.findValuesAsText("secretName"));
  }

  @Test
  void backupIsThatOfTheSample() throws Exception {
    List<JsonNode> objects =
        rendered(
            "cluster.enabled=true",
            "cluster.spec.ingress.plain=true",
            "backup.to=s3://backups/demo",
            "backup.secretName=demo-backup",
            "backup.schedule=0 4 * * *");
    JsonNode spec = one(objects, "KVCluster").path("spec");
    ((ObjectNode) spec.path("backup")).remove("resources");
    assertEquals(Yaml.file("manifests/40-cluster-with-backups.yaml").path("spec"), spec);
    assertEquals(
        List.of(), objects.stream().filter(each -> name(each).endsWith("-backup")).toList());
  }

  @Test
  void eachValueOfBackupsReachesTheSpec() throws Exception {
    List<JsonNode> objects =
        rendered(
            "cluster.enabled=true",
            "operator.imagePullSecrets={pull}",
            "backup.to=s3://b/$(NAMESPACE),backup.schedule=@hourly,backup.keep=3,backup.suspend=true",
            "backup.secretName=s,backup.caConfigMap=c,backup.serviceAccountName=a,backup.image=i",
            "backup.serverSideEncryption=aws:kms,backup.kmsKeyId=k",
            "backup.resources.limits.cpu=2");
    String expected =
        """
        target: {url: "s3://b/kvorum-system", secretName: s, caConfigMap: c, serviceAccountName: a,
          serverSideEncryption: "aws:kms", kmsKeyId: k}
        schedule: "@hourly"
        keep: 3
        suspend: true
        image: i
        imagePullSecrets: [pull]
        resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {cpu: "2", memory: 512Mi}}
        """;
    assertEquals(Yaml.documents(expected).getFirst(), one(objects, "KVCluster").at("/spec/backup"));
  }

  @ParameterizedTest
  @CsvSource({"43-salvage-job, ''"})
  void jobsMountTheCaOfTheStoreAndWaitForTheNodes(String sample, String wait) throws Exception {
    JsonNode job = Yaml.file("manifests/" + sample + ".yaml");
    assertEquals(wait, entry(job, "env", "KVORUM_CONNECT_WAIT").path("value").asText());
    assertEquals(
        entry(job, "volumeMounts", "store-ca").path("mountPath").asText() + "/ca.crt",
        entry(job, "env", "AWS_CA_BUNDLE").path("value").asText());
    assertTrue(entry(job, "volumes", "store-ca").at("/configMap/optional").asBoolean());
  }

  private static JsonNode entry(JsonNode object, String list, String name) {
    return object
        .findPath(list)
        .valueStream()
        .filter(each -> each.path("name").asText().equals(name))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  @Test
  void rightToSecretsIsBoundWhereTheOthersAreAndCanBeLeftOut() throws Exception {
    assertEquals(List.of("ClusterRoleBinding in "), bindingsOfSecrets());
    assertEquals(List.of("RoleBinding in shop"), bindingsOfSecrets("operator.namespaces={shop}"));
    assertEquals(List.of(), bindingsOfSecrets("operator.secrets=false"));
  }

  private List<String> bindingsOfSecrets(String... values) throws Exception {
    return rendered(values).stream()
        .filter(object -> object.at("/roleRef/name").asText().equals("kvorum-operator-secrets"))
        .map(object -> kind(object) + " in " + object.at("/metadata/namespace").asText())
        .toList();
  }

  @Test
  void uninstallKeepsTheCrds() throws Exception {
    List<String> policies =
        rendered().stream()
            .filter(object -> kind(object).equals("CustomResourceDefinition"))
            .map(crd -> annotation(crd, "helm.sh/resource-policy"))
            .toList();
    assertEquals(List.of("keep", "keep", "keep", "keep", "keep"), policies);
  }

  @Test
  void clusterIsRefusedWhereItsKindIsNotKnown() throws Exception {
    Program.Answer answer = Helm.orSkip(scratch).template(List.of(), "cluster.enabled=true");
    assertEquals(1, answer.exit(), answer.out());
    assertTrue(answer.err().contains("install with cluster.enabled=false first"), answer.err());
  }

  /** Helm adds {@code global} to the values of a dependency. */
  @Test
  void anotherChartMayDependOnThisOne() throws Exception {
    assertFalse(rendered("global.region=here").isEmpty());
  }

  @Test
  void testPodUsesTheClustersImageAndService() throws Exception {
    JsonNode pod =
        one(
            rendered(
                "cluster.enabled=true",
                "cluster.closed=false",
                "cluster.name=store",
                "cluster.namespace=shop",
                "cluster.spec.image=example/kvnode:1"),
            "Pod");
    assertEquals("kvorum-system", pod.at("/metadata/namespace").asText());
    assertEquals("example/kvnode:1", pod.at("/spec/containers/0/image").asText());
    assertEquals("http://store.shop.svc:8080", pod.at("/spec/containers/0/env/0/value").asText());
  }

  @Test
  void registryLabelsAndAnnotationsReachAllObjects() throws Exception {
    List<JsonNode> objects =
        rendered(
            "cluster.enabled=true",
            "alerts.enabled=true",
            "dashboard.enabled=true",
            "operator.podMonitor.enabled=true",
            "imageRegistry=mirror.example",
            "commonLabels.team=a",
            "commonAnnotations.note=n");
    for (JsonNode object : objects) {
      assertEquals("a", object.at("/metadata/labels/team").asText(), name(object));
      assertEquals("n", annotation(object, "note"), name(object));
    }
    for (String kind : List.of("Deployment", "Pod")) {
      String image = one(objects, kind).findValue("image").asText();
      assertTrue(image.startsWith("mirror.example/kvorum/"), image);
    }
    JsonNode spec = one(objects, "KVCluster").path("spec");
    assertEquals("mirror.example", spec.path("imageRegistry").asText());
    assertEquals("a", spec.at("/commonLabels/team").asText());
    assertEquals("n", spec.at("/commonAnnotations/note").asText());
  }

  @Test
  void podsHaveAUserOnlyIfOneIsGiven() throws Exception {
    List<JsonNode> plain = rendered("cluster.enabled=true");
    List<JsonNode> given =
        rendered(
            "cluster.enabled=true",
            "operator.securityContext.runAsUser=1000740000",
            "cluster.spec.pod.securityContext.runAsUser=1000740000");
    for (String kind : List.of("Deployment", "Pod")) {
      assertEquals(List.of(), one(plain, kind).findValues("runAsUser"));
      JsonNode context = one(given, kind).findParent("runAsUser");
      assertEquals("1000740000", context.path("runAsUser").toString());
      assertTrue(context.path("runAsNonRoot").asBoolean());
    }
  }

  @Test
  void withoutAClusterThereIsNoTestOfOne() throws Exception {
    List<JsonNode> objects = rendered();
    assertFalse(objects.stream().anyMatch(object -> kind(object).equals("KVCluster")));
    assertFalse(objects.stream().anyMatch(object -> kind(object).equals("Pod")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster.spec.replicationFactor=2   | replicationFactor is 2, and must be odd
          cluster.spec.replicationFactor=5   | must not be over cluster.spec.replicas, which is 3
          cluster.spec.replicas=0            | minimum: got 0, want 1
          cluster.spec.replicas=many         | got string, want integer
          cluster.spec.shards=1000           | maximum: got 1,000, want 256
          cluster.spec.engine=btree          | 'leveldb', 'lmdb', 'memory', 'rocksdb'
          cluster.spec.replica=3             | additional properties 'replica' not allowed
          cluster.spec.storage.size=10GB     | size is '10GB', and must be a quantity, as 10Gi
          backup.keep=9999999999             | /backup/keep
          backup.resources.limits.memory=2GB | /backup/resources/limits/memory
          cluster.spec.resources.limits.memory=2GB | /cluster/spec/resources/limits/memory
          cluster.spec.backup.target.claimName=c,cluster.spec.backup.keep=9999999999 | /cluster/spec/backup/keep
          cluster.spec.storage.size=null     | missing property 'size'
          cluster.spec.ingress.path=kv       | ingress.path is 'kv', and must begin with /
          cluster.spec.config.data=/tmp      | and not 'data': the rest is the operator's
          cluster.spec.tls.nodes=Off         | 'Disabled', 'Preferred', 'Required'
          cluster.spec.tls.nodes=Preferred   | is Preferred, and access.mode Enforced needs Required
          cluster.spec.pod.platformIds=true  | needs cluster.spec.storage.chown=false
          imageRegistry=https://hub.example  | does not match pattern
          commonLabels.helm\\.sh/chart=a     | may not set helm.sh/chart
          operator.env[0].name=KVORUM_OPERATOR_NAME | operator.env may not set
          backup.to=s3://b,backup.claimName=c | backups have one target
          backup.to=s3://b,cluster.spec.backup.target.claimName=c | use one of them
          backup.claimName=c,cluster.enabled=false | for another cluster, set its spec.backup
          operator.namespaces={shop}         | operator.namespaces has shop alone
          cluster.name=Demo                  | name is 'Demo', and must be of at most 52 lower-case letters
          operator.image.pullPolicy=Sometimes | 'Always', 'IfNotPresent', 'Never'
          """)
  void wrongValuesAreRefusedByName(String value, String message) throws Exception {
    Program.Answer answer = Helm.orSkip(scratch).template("cluster.enabled=true", value);
    assertEquals(1, answer.exit(), answer.out());
    assertTrue(answer.err().contains(message), answer.err());
  }

  private List<JsonNode> rendered(String... values) throws IOException, InterruptedException {
    Program.Answer answer = Helm.orSkip(scratch).template(values);
    assertEquals(0, answer.exit(), answer.err());
    return Yaml.documents(answer.out());
  }

  private static JsonNode one(List<JsonNode> objects, String kind) {
    List<JsonNode> found = objects.stream().filter(each -> kind(each).equals(kind)).toList();
    assertEquals(1, found.size(), kind);
    return found.getFirst();
  }

  private static String kind(JsonNode object) {
    return object.path("kind").asText();
  }

  private static String name(JsonNode object) {
    return kind(object) + "/" + object.at("/metadata/name").asText();
  }

  private static String annotation(JsonNode object, String name) {
    return object.at("/metadata/annotations").path(name).asText("");
  }

  /** The object without its release's labels, and without a cluster's default namespace. */
  private static JsonNode withoutRelease(JsonNode object) {
    ObjectNode metadata = (ObjectNode) object.path("metadata");
    metadata.remove("annotations");
    ObjectNode labels = (ObjectNode) metadata.path("labels");
    labels.remove(RELEASE_LABELS);
    if (labels.isEmpty()) {
      metadata.remove("labels");
    }
    if (kind(object).equals("KVCluster")) {
      metadata.remove("namespace");
    }
    return object;
  }
}
