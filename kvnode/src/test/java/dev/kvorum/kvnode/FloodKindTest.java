package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.flood.FloodKind;
import dev.kvorum.kvnode.http.HttpServers;
import java.io.IOException;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FloodKindTest {

  @Test
  void eachOperationOfTheApiHasAFlood() throws IOException {
    try (var document = HttpServers.class.getResourceAsStream("openapi.json")) {
      assertEquals(
          new TreeSet<>(new ObjectMapper().readTree(document).findValuesAsText("operationId")),
          new TreeSet<>(Stream.of(FloodKind.values()).map(FloodKind::operation).toList()));
    }
  }
}
