package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.ManualPage;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Follows a page of the manual: has what the page takes for granted, and applies its examples. */
final class ManualReader {

  /** These pages are about a cluster with TLS. The others get the open one, whose nodes answer. */
  private static final Set<String> WITH_TLS =
      Set.of(
          "docs/operate/certificates.md",
          "docs/operate/kubernetes-standby.md",
          "docs/operate/network.md");

  /** Commands that install the operator, or change what all namespaces share. */
  private static final Pattern SHARED =
      Pattern.compile(
          "-f manifests/(0\\d|10)-|-f rbac/(\\s|$)|(create|label) namespace |patch (pv|storageclass) ");

  private static final Pattern ROLE_BINDING = Pattern.compile("create (rolebinding \\S+)");
  private static final Pattern FILE = Pattern.compile("-f (manifests/\\S+)");
  private static final Pattern OF_THE_CLUSTER =
      Pattern.compile("(kv|service|statefulset|cluster:)[ /]\"?demo\\b|configmap demo-bootstrap");

  private static final String BACKUP_TARGET =
      "kubectl patch kv demo --type merge -p 'spec: {backup: {target: {url: s3://backups/demo}}}'";
  private static final String VOLUME =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: %1$s}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        csi: {driver: none, volumeHandle: none}
        claimRef: {namespace: %1$s, name: gone, uid: gone, resourceVersion: "1"}
      """;
  private static final String STORAGE_CLASS =
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: %s}
      provisioner: none
      """;

  private final String source;
  private final ExampleNamespace namespace;
  private final ReaderShell shell;
  private final Uptake uptake;

  ManualReader(String source, ExampleNamespace namespace, ReaderShell shell) {
    this.source = source;
    this.namespace = namespace;
    this.shell = shell;
    this.uptake = new Uptake(namespace);
  }

  /** Applies an example, and waits until the operator has taken it up. */
  void follow(Example example) throws IOException, InterruptedException {
    switch (example) {
      case Example.Kubectl(String command) -> kubectl(named(command));
      case Example.Chart(String command) -> chart(named(command));
      case Example.Manifest(String yaml) -> kubectl(applying(yaml));
      case Example.Unplaced(String _, String why) ->
          throw new AssertionError(
              "no test applies this, since %s. Correct it, or list it in ExampleExceptions"
                  .formatted(why));
    }
  }

  /** Puts the name of an object that exists in the place of NAME. */
  private String named(String command) throws IOException, InterruptedException {
    if (command.contains(" pv NAME")) {
      namespace.createShared(VOLUME.formatted(namespace.name()));
      return command.replace("NAME", namespace.name());
    }
    if (command.contains(" storageclass NAME")) {
      namespace.createShared(STORAGE_CLASS.formatted(namespace.name()));
      return command.replace("NAME", namespace.name());
    }
    if (command.contains(" kvuser NAME")) {
      kubectl("kubectl apply -f manifests/32-chaos-user.yaml");
      return command.replace("NAME", "chaos");
    }
    return command.replaceAll("\\bNAME\\b", ExampleNamespace.CLUSTER);
  }

  private void kubectl(String command) throws IOException, InterruptedException {
    if (SHARED.matcher(command).find()) {
      shell.dryRun(command);
      return;
    }
    Matcher binding = ROLE_BINDING.matcher(command);
    if (binding.find()) {
      // The test's namespace has the operator's bindings already.
      shell.run("kubectl delete --ignore-not-found " + binding.group(1));
    }
    String withFiles =
        FILE.matcher(command)
            .results()
            .map(file -> ManualPage.read(file.group(1)))
            .collect(Collectors.joining("\n", command + "\n", ""));
    if (OF_THE_CLUSTER.matcher(withFiles).find()
        && !YamlExamples.hasCluster(withFiles)
        && !uptake.hasCluster()) {
      createCluster();
      if (withFiles.contains("KVRestore")) {
        shell.run(BACKUP_TARGET);
      }
    }
    shell.run(command);
    uptake.await();
  }

  private void createCluster() throws IOException, InterruptedException {
    if (WITH_TLS.contains(source)) {
      kubectl("kubectl apply -f manifests/21-cluster-closed.yaml");
    } else {
      shell.run("kubectl apply -f " + YamlExamples.OPEN_CLUSTER);
      uptake.awaitReady();
    }
  }

  /** Applies Kvorum's resources of the chart. The operator's own objects get a dry run. */
  private void chart(String command) throws IOException, InterruptedException {
    List<JsonNode> objects = YamlExamples.documents(shell.run(command));
    objects.forEach(object -> ((ObjectNode) object.path("metadata")).remove("namespace"));
    shell.dryRun(applying(objects.stream().filter(each -> !isResource(each)).toList()));
    List<JsonNode> resources = objects.stream().filter(ManualReader::isResource).toList();
    if (!resources.isEmpty()) {
      shell.run(applying(resources));
      uptake.await();
    }
  }

  private static boolean isResource(JsonNode object) {
    return object.path("apiVersion").asText().startsWith("kvorum.dev/");
  }

  /** Leaves out the chart's CRDs: they are large, and equal to those of {@code manifests/}. */
  private static String applying(List<JsonNode> objects) {
    return applying(
        objects.stream()
            .filter(each -> !each.path("kind").asText().equals("CustomResourceDefinition"))
            .map(JsonNode::toString)
            .collect(Collectors.joining("\n")));
  }

  private static String applying(String yaml) {
    return "kubectl apply -f - <<'END'\n" + yaml + "\nEND";
  }
}
