package dev.kvorum.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the records with what nodes send: their golden files. */
class AdminJsonTest {

  private static final Path GOLDEN = Path.of("../../kvnode/http/src/test/resources/http");
  private static final ObjectMapper JSON = new ObjectMapper();

  /** By a pattern of the golden file's name. */
  private static final Map<String, Class<? extends Record>> TYPES =
      Map.of(
          "status", StatusInfo.class,
          "cluster.*", ClusterInfo.class,
          "comparison", ComparisonInfo.class,
          "keyspace(-.*)?", KeyspaceInfo.class,
          "keyspaces", KeyspaceList.class,
          "operation(-.*)?", OperationInfo.class,
          "operations", OperationList.class,
          "permit|safe-to-stop", StopPermit.class,
          "transfer-refused", AdminProblem.class);

  @Test
  void eachMemberOfAGoldenFileArrivesInItsComponent() throws Exception {
    List<Path> files = files(GOLDEN);
    for (var type : TYPES.entrySet()) {
      String pattern = "(" + type.getKey() + ")\\.json";
      List<Path> samples = files.stream().filter(file -> name(file).matches(pattern)).toList();
      assertFalse(samples.isEmpty(), pattern);
      for (Path file : samples) {
        JsonNode json = JSON.readTree(file.toFile());
        assertHolds(json, AdminJson.read(json, type.getValue()), file + ": ");
      }
    }
  }

  /** So no record reads a member under another name, or into the wrong component. */
  @Test
  void eachRecordIsWrittenAsItWasRead() throws Exception {
    for (Class<? extends Record> type : answers()) {
      for (int bit = 0; bit < 8; bit++) {
        JsonNode json = new SampleJson(bit).of(type);
        assertEquals(
            json.toString(),
            AdminJson.write(AdminJson.read(json, type)).toString(),
            type.getName());
      }
    }
  }

  @Test
  void theProofOfEachRouteIsInItsAnswer() throws Exception {
    for (AdminRoute<?, ?> route : routes()) {
      if (route.answer().isRecord() && route != AdminRoutes.OVERVIEW) {
        assertTrue(
            route.proof().stream().anyMatch(new SampleJson(0).of(route.answer())::has),
            route::toString);
      }
    }
  }

  @Test
  void aNameStaysOneSegmentAndAValueOneParameter() {
    assertEquals(
        "/admin/keyspaces/a%2F%7Bb%7D?confirm=a%26b",
        AdminRoutes.DROP_KEYSPACE.of("a/{b}").withParameter("confirm", "a&b").http().target());
    assertThrows(
        IllegalArgumentException.class,
        () -> AdminRoutes.STATUS.of().withParameter("confirm", "a"));
  }

  @Test
  void noComponentIsNullWhenItsMemberIsMissingOrNull() throws Exception {
    for (Class<? extends Record> type : answers()) {
      var nulls = JSON.createObjectNode();
      Stream.of(type.getRecordComponents()).forEach(each -> nulls.putNull(each.getName()));
      Record empty = read("{}", type);
      assertFalse(empty.toString().contains("null"), empty.toString());
      assertEquals(empty, AdminJson.read(nulls, type));
    }
  }

  @Test
  void membersAndPhasesOfANewerNodeAreAccepted() throws IOException {
    String json = "{'name':'orders','phase':'archived','tiers':[{'name':'cold'}]}";
    KeyspaceInfo keyspace = read(json, KeyspaceInfo.class);
    assertEquals(List.of("orders", "archived"), List.of(keyspace.name(), keyspace.phase()));
  }

  @Test
  void aUserHasItsGrantsAndTokens() throws IOException {
    String json =
        """
        {'name':'orders','grants':[{'keyspace':'default','prefix':'o/','may':['read']}],'admin':'view',
         'tokens':[{'id':'0123456789ab','note':'CI','createdAt':'2026-01-01T00:00:00Z'}]}""";
    assertEquals(
        new UserInfo(
            "orders",
            List.of(new UserInfo.Grant("default", "o/", List.of("read"))),
            Optional.of("view"),
            Optional.empty(),
            List.of(new TokenInfo("0123456789ab", "CI", "2026-01-01T00:00:00Z", Optional.empty())),
            Optional.empty()),
        read(json, UserInfo.class));
  }

  @Test
  void aCreatedTokenDoesNotPrintItsSecret() throws IOException {
    CreatedToken created = read("{'id':'1','user':'ann','token':'kvt_secret'}", CreatedToken.class);
    assertEquals("kvt_secret", created.token());
    assertFalse(created.toString().contains("secret"));
  }

  private static void assertHolds(JsonNode json, Object value, String where)
      throws ReflectiveOperationException {
    if (value instanceof Optional<?> optional) {
      assertTrue(optional.isPresent(), where);
      assertHolds(json, optional.get(), where);
    } else if (value instanceof List<?> list) {
      assertEquals(json.size(), list.size(), where);
      for (int i = 0; i < list.size(); i++) {
        assertHolds(json.get(i), list.get(i), where + "/" + i);
      }
    } else if (value instanceof Record) {
      for (var member : json.properties()) {
        Object component = value.getClass().getMethod(member.getKey()).invoke(value);
        assertHolds(member.getValue(), component, where + "/" + member.getKey());
      }
    } else {
      assertEquals(json.toString(), JSON.valueToTree(value).toString(), where);
    }
  }

  private static List<Class<? extends Record>> answers() throws IllegalAccessException {
    return Stream.<Class<?>>concat(
            routes().stream().map(AdminRoute::answer),
            Stream.of(AccessChange.class, AdminProblem.class, TokenInfo.class))
        .filter(Class::isRecord)
        .distinct()
        .<Class<? extends Record>>map(type -> type.asSubclass(Record.class))
        .toList();
  }

  private static List<AdminRoute<?, ?>> routes() throws IllegalAccessException {
    List<AdminRoute<?, ?>> routes = new ArrayList<>();
    for (var field : AdminRoutes.class.getFields()) {
      routes.add((AdminRoute<?, ?>) field.get(null));
    }
    return routes;
  }

  private static <T extends Record> T read(String json, Class<T> type) throws IOException {
    return AdminJson.read(JSON.readTree(json.replace('\'', '"')), type);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
