package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;

/**
 * @param json as the node has sent it, for {@code --json}
 */
public record AdminAnswer<A>(JsonNode json, A value) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static <A> AdminAnswer<A> read(byte[] body, Class<A> type) {
    try {
      return of(JSON.readTree(body), type);
    } catch (IOException e) {
      throw new CommandFailedException(
          ExitCode.FAILED, "the answer is not JSON", "Is this an admin port?");
    }
  }

  static <A> AdminAnswer<A> of(JsonNode json, Class<A> type) {
    return new AdminAnswer<>(json, AdminJson.read(json, type));
  }
}
