package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text becomes bytes without a change, or is refused. */
class TextTest {
  @ParameterizedTest
  @ValueSource(strings = {"a\ud83d", "\ude00a", "\ude00\ud83d", "\ud83d\ud83d\ude00"})
  void eachMethodThatTakesTextRefusesHalfASurrogatePair(String half) throws Exception {
    try (var node = new ScriptedNode(ok(1, ""));
        Kvorum client = node.client().build()) {
      Keyspace shop = client.keyspace("shop");
      int tried = 0;
      for (Object target :
          List.of(client, shop, shop.async(), shop.atomic(), shop.pages(), Range.all())) {
        for (Method method : target.getClass().getMethods()) {
          for (int i = 0; i < method.getParameterCount(); i++) {
            Class<?> type = method.getParameterTypes()[i];
            if (type == String.class || type == String[].class) {
              Object[] arguments =
                  Stream.of(method.getParameterTypes()).map(TextTest::sample).toArray();
              arguments[i] = type == String.class ? half : new String[] {half};
              var refused =
                  assertThrows(
                      IllegalArgumentException.class,
                      () -> call(shop, target, method, arguments),
                      method::toString);
              assertTrue(refused.getMessage().contains("half a surrogate pair"), method::toString);
              tried++;
            }
          }
        }
      }

      assertTrue(tried > 40);
      assertEquals(List.of(), node.requests);
    }
  }

  private static void call(Keyspace shop, Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      Object result = method.invoke(target, arguments);
      if (result instanceof Range range) {
        shop.deleteAll(range);
      } else if (result instanceof Stream<?> rows) {
        rows.forEach(row -> {});
      }
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }

  /** Null for a callback. */
  private static Object sample(Class<?> type) {
    return Map.of(
            String.class,
            "a",
            byte[].class,
            new byte[] {'a'},
            long.class,
            1L,
            Duration.class,
            Duration.ofMinutes(1),
            Condition.class,
            Condition.exists(),
            Option[].class,
            new Option[0],
            Range.class,
            Range.all(),
            From.class,
            From.NOW)
        .get(type);
  }

  @Test
  void aWholePairIsSent() throws IOException {
    try (var node = new ScriptedNode(ok(1, ""))) {
      node.keyspace().put("\ud83d\ude00", "x");

      assertEquals("PUT /kv/shop/%F0%9F%98%80", node.requests.get(0).line());
    }
  }

  @Test
  void anUpdateAsTextDoesNotReplaceBytesThatAreNoUtf8() throws IOException {
    try (var node =
        new ScriptedNode(request -> ok(1, request.line().startsWith("GET") ? "\u00ff" : ""))) {
      Keyspace shop = node.keyspace();

      assertThrows(NotDoneException.class, () -> shop.update("a", old -> old.orElseThrow() + "x"));
      assertEquals(1, node.requests.size());
      assertEquals("new", shop.update("a", old -> "new").text());
    }
  }
}
