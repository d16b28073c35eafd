package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;

/**
 * Leaves the result or the error of a verb of {@code kv backup} or {@code kv standby} as one line
 * of JSON in the file that {@code KV_TERMINATION_LOG} names. Kubernetes copies {@code
 * /dev/termination-log} into the status of the pod.
 */
public final class TerminationMessage {

  private static final String VARIABLE = "KV_TERMINATION_LOG";

  /** Kubernetes keeps only the last 4,096 bytes, which would be no JSON. */
  private static final int BYTES_MAX = 4_000;

  private TerminationMessage() {}

  public static void writeError(
      CommandEnvironment commandEnvironment, String error, String advice) {
    write(
        commandEnvironment,
        Manifest.JSON.createObjectNode().put("error", error).put("advice", advice));
  }

  /** A failure is only reported: a Job that fails would repeat what it has done. */
  static void write(CommandEnvironment commandEnvironment, ObjectNode message) {
    String file = commandEnvironment.environment().getOrDefault(VARIABLE, "");
    if (file.isEmpty()) {
      return;
    }
    try {
      Files.write(Path.of(file), bytes(truncated(message)));
    } catch (IOException | InvalidPathException e) {
      String why = e instanceof IOException io ? BackupFailures.describe(io) : e.getMessage();
      commandEnvironment.err().println(VARIABLE + " can't be written: " + why);
    }
  }

  /**
   * Shortens the largest member if it is a text or the warnings, and drops it otherwise, until the
   * message fits.
   */
  private static ObjectNode truncated(ObjectNode whole) {
    ObjectNode message = whole.deepCopy();
    while (bytes(message).length > BYTES_MAX) {
      Map.Entry<String, JsonNode> largest =
          Collections.max(
              message.properties(),
              Comparator.comparingInt(member -> bytes(member.getValue()).length));
      if (largest.getValue().isTextual()) {
        String text = largest.getValue().textValue();
        message.put(largest.getKey(), text.substring(0, text.length() / 2) + "…");
      } else if (largest.getKey().equals("warnings") && largest.getValue().size() > 1) {
        message.withArrayProperty("warnings").remove(largest.getValue().size() - 1);
      } else {
        message.remove(largest.getKey());
      }
      message.put("truncated", true);
    }
    return message;
  }

  private static byte[] bytes(JsonNode json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
