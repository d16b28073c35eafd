package dev.kvorum.client.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextsTest {

  private static Map<String, String> members(String text) {
    return JsonTexts.orNone(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void onlyTheOutermostMembersCount() {
    assertEquals(
        Map.of("a", "", "b", "", "c", "", "d", "7", "e", "ä\n"),
        members("{\"a\":{\"id\":1},\"b\":[{\"id\":2}],\"c\":null,\"d\":7,\"e\":\"ä\\n\"}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html>", "[{\"id\":1}]", "\"id\"", "{\"id\":1", "{\"id\":1,\"a\":["})
  void anythingButAWholeObjectHasNoMembers(String text) {
    assertEquals(Map.of(), members(text));
  }
}
