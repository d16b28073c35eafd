package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.kvorum.operator.ManualPage;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells by its fields what a YAML block of the manual is, and completes a fragment. */
final class YamlExamples {

  static final String OPEN_CLUSTER = "manifests/20-cluster.yaml";
  static final String CHART_CLUSTER = "--set cluster.enabled=true";

  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Pattern CLUSTER = Pattern.compile("(?m)^kind: \"?KVCluster\\b");
  private static final Pattern OF_THE_CLUSTER = Pattern.compile("\\b(cluster|backup)[.:]");
  private static final String SPEC =
      "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties";
  private static final List<JsonNode> CRDS =
      Stream.of("crd", "keyspace-crd", "restore-crd", "standby-crd", "user-crd")
          .map(name -> file("manifests/00-" + name + ".yaml"))
          .toList();

  private YamlExamples() {}

  static List<Example> of(String block) {
    JsonNode yaml = documents(block).getFirst();
    return ExampleExceptions.isOtherYaml(block) ? List.of() : List.of(placed(yaml, block));
  }

  private static Example placed(JsonNode yaml, String block) {
    if (yaml.has("kind")) {
      return new Example.Manifest(block);
    }
    if (hasOnlyFieldsOf(yaml, file("helm/kvorum/values.yaml"))) {
      return chartWith("--values - <<'END'\n" + block + "\nEND");
    }
    List<String> kinds =
        CRDS.stream()
            .filter(crd -> hasOnlyFieldsOf(yaml.path("spec"), crd.at(SPEC)))
            .map(crd -> crd.at("/spec/names/kind").asText())
            .toList();
    return kinds.size() == 1
        ? new Example.Manifest(completed(yaml, kinds.getFirst(), block))
        : new Example.Unplaced(
            block, "its fields are neither the chart's values nor the spec of exactly one kind");
  }

  /** The values of the cluster and of its backups count only if the chart has a cluster. */
  static Example chartWith(String options) {
    String cluster = OF_THE_CLUSTER.matcher(options).find() ? CHART_CLUSTER + " " : "";
    return new Example.Chart("helm install kvorum helm/kvorum " + cluster + options);
  }

  static boolean hasCluster(String yaml) {
    return CLUSTER.matcher(yaml).find();
  }

  static List<JsonNode> documents(String yaml) {
    try (var values = YAML.readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      return values.readAll().stream().filter(each -> each != null && !each.isEmpty()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("this is no YAML:\n" + yaml, e);
    }
  }

  /** A cluster's fragment goes into the plainest manifest. The others' are whole specs. */
  private static String completed(JsonNode fragment, String kind, String block) {
    ObjectNode whole = (ObjectNode) file(OPEN_CLUSTER);
    if (!kind.equals("KVCluster")) {
      whole.put("kind", kind).remove("spec");
      whole.putObject("metadata").put("name", "example-%08x".formatted(block.hashCode()));
    }
    try {
      return Serialization.asYaml(YAML.readerForUpdating(whole).<JsonNode>readValue(fragment));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean hasOnlyFieldsOf(JsonNode given, JsonNode known) {
    return given.isObject()
        && given.properties().stream().allMatch(field -> known.has(field.getKey()));
  }

  private static JsonNode file(String path) {
    return documents(ManualPage.read(path)).getFirst();
  }
}
