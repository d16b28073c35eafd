package dev.kvorum.client;

import dev.kvorum.client.http.JsonLines;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the lines of a node's answer. One that can't be read counts as a lost answer. */
final class JsonRows {
  private JsonRows() {}

  /**
   * @param reader throws {@link IllegalArgumentException} for a line that it doesn't expect
   */
  static void read(Response response, Consumer<JsonRow> reader) throws NoResponseException {
    try (var lines = new JsonLines(response.body())) {
      for (Map<String, String> line = lines.next(); !line.isEmpty(); line = lines.next()) {
        reader.accept(new JsonRow(line));
      }
    } catch (IOException broken) {
      throw new NoResponseException(response.endpoint(), broken);
    } catch (IllegalArgumentException unexpected) {
      throw new NoResponseException(
          response.endpoint(),
          new IOException("a line is unreadable: " + unexpected.getMessage(), unexpected));
    }
  }
}
