package dev.kvorum.operator.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import java.util.List;
import java.util.Objects;

/**
 * What a container has left at its end: a JSON object from {@code kv backup}, or the end of the log
 * if it was killed.
 */
record TerminationMessage(ContainerStateTerminated end) {

  private static final JsonMapper JSON = new JsonMapper();

  /** An error of {@code kv} takes up to three lines, with its advice. */
  private static final int LINES_MAX = 3;

  /** A missing node if the message is no JSON object. */
  JsonNode json() {
    try {
      JsonNode json = JSON.readTree(text());
      return json.isObject() ? json : MissingNode.getInstance();
    } catch (JsonProcessingException _) {
      return MissingNode.getInstance();
    }
  }

  /** Why the container failed, in one line. */
  String cause() {
    JsonNode json = json();
    if (json.has("error")) {
      String advice = json.path("advice").asText();
      String error = json.path("error").asText();
      return advice.isEmpty() ? error : error + (error.endsWith(".") ? " " : ". ") + advice;
    }
    List<String> lines = text().lines().map(String::strip).filter(each -> !each.isEmpty()).toList();
    String last =
        String.join(" | ", lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size()));
    return "%s with exit code %d%s"
        .formatted(end.getReason(), end.getExitCode(), last.isEmpty() ? "" : ": " + last);
  }

  private String text() {
    return Objects.requireNonNullElse(end.getMessage(), "");
  }
}
