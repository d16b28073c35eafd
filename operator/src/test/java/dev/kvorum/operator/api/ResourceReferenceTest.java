package dev.kvorum.operator.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The reference of the resources is generated from the committed CRDs. {@code -Drecord=true} writes
 * it again, after {@link CrdTest} has written those.
 */
class ResourceReferenceTest {

  private static final Path PAGE = Path.of("../docs/reference/resources.md");

  private static final List<String> CRDS =
      List.of(
          "00-crd.yaml",
          "00-keyspace-crd.yaml",
          "00-user-crd.yaml",
          "00-restore-crd.yaml",
          "00-standby-crd.yaml");

  private static final String INTRODUCTION =
      """
      # Kubernetes resources

      <!-- ResourceReferenceTest generates this page from the CRDs. Don't edit it. -->

      The fields of [KVCluster](#kvcluster), [KVKeyspace](#kvkeyspace), [KVUser](#kvuser), [KVRestore](#kvrestore) and
      [KVStandby](#kvstandby), as `kubectl explain` shows them. A required field is needed only if its parent is given.
      [Conditions](conditions.md) explains the reasons in a status.

      The API server refuses a value that the operator can't use, and names its field. Whole numbers go up to 2147483647, except for the
      ids in `pod.securityContext` and `tolerationSeconds`. A quantity has Kubernetes' format, as `500m`, `512Mi` or `2G`, and is not
      negative. Each map of `requests` or `limits` has up to 12 quantities.

      An older CRD may still admit such a value. The operator then changes nothing for that resource, and names the field in an Event and
      a condition with the reason `InvalidSpec`. Correct the value, or delete the resource. Values that only Kubernetes or the nodes can
      check, such as a schedule or a toleration, are reported in the condition `Accepted`.
      """;

  /** Kubernetes documents the members of these. */
  private static final Set<String> OF_KUBERNETES =
      Set.of(
          "spec.backup.resources",
          "spec.pod.affinity",
          "spec.pod.env",
          "spec.pod.securityContext",
          "spec.pod.tolerations",
          "status.conditions");

  private record Field(String path, JsonNode schema, boolean isRequired) {

    /** This field and all below it. */
    Stream<Field> withMembers() {
      if (OF_KUBERNETES.contains(path)) {
        return Stream.of(this);
      }
      JsonNode parent = schema.has("items") ? schema.path("items") : schema;
      String prefix = path + (schema.has("items") ? "[]." : ".");
      List<String> required = texts(parent.path("required"));
      return Stream.concat(
          Stream.of(this),
          parent.path("properties").properties().stream()
              .map(
                  member ->
                      new Field(
                          prefix + member.getKey(),
                          member.getValue(),
                          required.contains(member.getKey())))
              .flatMap(Field::withMembers));
    }

    String row() {
      String type = type(schema) + (OF_KUBERNETES.contains(path) ? ", as in Kubernetes" : "");
      String standard =
          schema.has("default")
              ? "`" + schema.path("default").asText() + "`"
              : isRequired ? "required" : "";
      String name = path.substring(path.indexOf('.') + 1);
      return "| `%s` | %s | %s | %s |\n"
          .formatted(name, type, standard, escaped(schema.path("description").asText()))
          .replace("|  ", "| ");
    }

    Stream<String> rules() {
      return Stream.of(schema, schema.path("items"), schema.path("additionalProperties"))
          .flatMap(
              each -> each.path("x-kubernetes-validations").findValuesAsText("message").stream())
          .map(message -> "- `%s`: %s\n".formatted(path, escaped(message)));
    }
  }

  @Test
  void thePageHasEveryFieldOfTheCrds() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (String file : CRDS) {
      String crd = Files.readString(Path.of("../manifests", file));
      page.append(section(Serialization.yamlMapper().readTree(crd).path("spec")));
    }
    if (Boolean.getBoolean("record")) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page.toString(), Files.readString(PAGE), PAGE + ": -Drecord=true writes it again");
  }

  private static String section(JsonNode crd) {
    String kind = crd.at("/names/kind").asText();
    List<String> names = new ArrayList<>(List.of(crd.at("/names/plural").asText()));
    names.addAll(texts(crd.at("/names/shortNames")));
    JsonNode version = crd.at("/versions/0");
    JsonNode schema = version.at("/schema/openAPIV3Schema/properties");
    var spec = new Field("spec", schema.path("spec"), true);
    var status = new Field("status", schema.path("status"), false);
    return "\n## %s\n\n`apiVersion: %s/%s`. Names for `kubectl`: %s.\n"
            .formatted(
                kind, crd.path("group").asText(), version.path("name").asText(), listed(names))
        + table(kind, spec)
        + "\nThe API server rejects a spec with these messages:\n\n"
        + spec.withMembers().flatMap(Field::rules).collect(Collectors.joining())
        + table(kind, status);
  }

  private static String table(String kind, Field top) {
    return "\n### %s %s\n\n| field | type | default | meaning |\n| --- | --- | --- | --- |\n"
            .formatted(kind, top.path())
        + top.withMembers().skip(1).map(Field::row).collect(Collectors.joining());
  }

  private static String type(JsonNode schema) {
    if (schema.has("enum")) {
      return listed(texts(schema.path("enum")));
    }
    if (schema.has("items")) {
      return "list of " + type(schema.path("items"));
    }
    return schema.has("additionalProperties") ? "map" : schema.path("type").asText("quantity");
  }

  private static String listed(List<String> words) {
    return words.stream().map(word -> "`" + word + "`").collect(Collectors.joining(", "));
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(each -> texts.add(each.asText()));
    return texts;
  }

  /** The descriptions are plain text, in which Markdown must find no markup. */
  private static String escaped(String text) {
    return text.replaceAll("[|*<]", "\\\\$0");
  }
}
