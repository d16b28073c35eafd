package dev.kvorum.kvnode.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.http.common.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each client has all that the OpenAPI document has for keys. See {@code clients/README.md}. */
class ClientAbilitiesTest {
  /** The columns of the table, with the lists of their public members. */
  private static final List<Map.Entry<String, String>> CLIENTS =
      List.of(
          entry("java", "clients/java/src/test/resources/public-api.txt"),
          entry("go", "clients/go/testdata/public-api.txt"),
          entry("python", "clients/python/tests/public-api.txt"),
          entry("typescript", "clients/typescript/test/public-api.txt"));

  private static final String DOCUMENT =
      "kvnode/http/src/main/resources/dev/kvorum/kvnode/http/openapi.json";
  private static final String TABLE = "clients/abilities.json";
  private static final Pattern JAVA_MEMBER = Pattern.compile("(\\S+): public [^(]*?(\\w+)(\\(.*)?");

  @Test
  void theTableAgreesWithTheDocumentAndTheClients() throws IOException {
    assertEquals(List.of(), faultsOf(read(TABLE)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "op=add by"        | "op=add"            | the table lacks line by
          "snapshot"         | "snapshot moment"   | the document lacks scan moment
          "snapshot"         | "snapshot count"    | the table has scan count twice
          "Nodes ignore[^"]* | "                   | the exception for etag has no reason
          Range.reversed     | Range.reverse       | java has no public Range.reverse
          Range.Snapshot     | Snapshot            | go has no public Snapshot
          scan.limit.        | scan(limi)          | python has no public Keyspace.scan(limi)
          "Range.Limit"      | ""                  | go names nothing for limit
          """)
  void aFaultOfTheTableIsFound(String pattern, String replacement, String fault)
      throws IOException {
    assertEquals(List.of(fault), faultsOf(read(TABLE).replaceAll(pattern, replacement)));
  }

  private static List<String> faultsOf(String text) throws IOException {
    JsonNode table = Json.parse(text.getBytes(UTF_8));
    List<String> faults = differencesFromDocument(table);
    for (JsonNode row : table) {
      if (row.has("exception") && row.path("exception").asText().isBlank()) {
        faults.add("the exception for " + row.path("has").asText() + " has no reason");
      }
    }
    for (Map.Entry<String, String> client : CLIENTS) {
      faults.addAll(faultsOfColumn(table, client.getKey(), publicMembers(client.getValue())));
    }
    return faults;
  }

  private static List<String> differencesFromDocument(JsonNode table) throws IOException {
    List<String> faults = new ArrayList<>();
    Set<String> documented = abilitiesOf(Json.parse(read(DOCUMENT).getBytes(UTF_8)));
    Set<String> listed = new TreeSet<>();
    for (JsonNode row : table) {
      for (String operation : words(row, "of")) {
        for (String name : words(row, "has")) {
          String ability = operation + " " + name;
          if (!listed.add(ability)) {
            faults.add("the table has " + ability + " twice");
          } else if (!documented.remove(ability)) {
            faults.add("the document lacks " + ability);
          }
        }
      }
    }
    documented.forEach(ability -> faults.add("the table lacks " + ability));
    return faults;
  }

  /** Returns names such as {@code scan call}, {@code scan limit} and {@code line op=put}. */
  private static Set<String> abilitiesOf(JsonNode document) {
    Set<String> abilities = new TreeSet<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (JsonNode operation : path.getValue()) {
        if (path.getKey().matches("/(kv|watch)/.*") && operation.has("operationId")) {
          String id = operation.path("operationId").asText();
          abilities.add(id + " call");
          for (JsonNode owner : List.of(path.getValue(), operation)) {
            owner
                .path("parameters")
                .forEach(each -> abilities.add(id + " " + nameOf(each, document)));
          }
        }
      }
    }
    JsonNode members = document.at("/components/schemas/Line/properties");
    members.fieldNames().forEachRemaining(name -> abilities.add("line " + name));
    abilities.remove("line op");
    members.at("/op/enum").forEach(kind -> abilities.add("line op=" + kind.asText()));
    return abilities;
  }

  private static String nameOf(JsonNode parameter, JsonNode document) {
    JsonNode defined =
        parameter.has("$ref")
            ? document.at(parameter.path("$ref").asText().substring(1))
            : parameter;
    return defined.path("name").asText();
  }

  private static List<String> faultsOfColumn(JsonNode table, String client, Set<String> members) {
    List<String> faults = new ArrayList<>();
    for (JsonNode row : table) {
      if (!row.has("exception") && words(row, client).isEmpty()) {
        faults.add(client + " names nothing for " + row.path("has").asText());
      }
      words(row, client).stream()
          .filter(name -> !members.contains(name))
          .forEach(name -> faults.add(client + " has no public " + name));
    }
    return faults;
  }

  private static Set<String> publicMembers(String list) throws IOException {
    return read(list).lines().map(ClientAbilitiesTest::memberOf).collect(Collectors.toSet());
  }

  /**
   * Java's list has a class and a declaration in each line. In the others, a line begins with the
   * whole name.
   */
  private static String memberOf(String line) {
    Matcher java = JAVA_MEMBER.matcher(line);
    return java.matches()
        ? java.group(1) + "." + java.group(2)
        : line.replaceAll("^kvorum\\.|:.*", "");
  }

  private static List<String> words(JsonNode row, String member) {
    String text = row.path(member).asText();
    return text.isBlank() ? List.of() : List.of(text.split(" "));
  }

  private static String read(String file) throws IOException {
    return Files.readString(Checkout.file(file));
  }
}
