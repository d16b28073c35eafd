package dev.kvorum.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;

/** A response from a node's admin port. */
public record AdminResponse(int status, JsonNode body) {

  public boolean isSuccess() {
    return status / 100 == 2;
  }

  /** Whether the request is wrong, or at odds with the cluster's state. */
  public boolean isRefusal() {
    return status == HttpURLConnection.HTTP_BAD_REQUEST
        || status == HttpURLConnection.HTTP_CONFLICT;
  }

  /** Whether the node's build, or the cluster's feature level, lacks what was asked for. */
  public boolean isNotAvailable() {
    return status == HttpURLConnection.HTTP_NOT_IMPLEMENTED
        || body.path("type").asText().endsWith("path-not-found");
  }

  /** The node's reasons for refusing the request. */
  public String why() {
    List<String> reasons = new ArrayList<>();
    body.path("reasons").forEach(reason -> reasons.add(reason.asText()));
    return reasons.isEmpty()
        ? body.path("detail").asText(body.path("title").asText("HTTP " + status))
        : String.join("; ", reasons);
  }
}
