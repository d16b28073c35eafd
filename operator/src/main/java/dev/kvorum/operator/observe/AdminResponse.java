package dev.kvorum.operator.observe;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminProblem;
import dev.kvorum.client.admin.StopPermit;
import java.net.HttpURLConnection;
import java.util.List;

/** A response from a node's admin port. */
public record AdminResponse<A>(int status, JsonNode body, Class<A> type) {
  /** Its members are empty unless this is a success. */
  public A value() {
    return AdminJson.read(body, type);
  }

  /** The body as another record of the admin API. */
  public <T extends Record> T as(Class<T> other) {
    return AdminJson.read(body, other);
  }

  public boolean isSuccess() {
    return status / 100 == 2;
  }

  /** Whether the request is wrong, or at odds with the cluster's state. */
  public boolean isRefusal() {
    return status == HttpURLConnection.HTTP_BAD_REQUEST
        || status == HttpURLConnection.HTTP_CONFLICT;
  }

  /** The node's reasons for refusing the request. */
  public String why() {
    List<String> reasons = as(StopPermit.class).reasons();
    AdminProblem problem = as(AdminProblem.class);
    return reasons.isEmpty()
        ? problem.detail().or(problem::title).orElse("HTTP " + status)
        : String.join("; ", reasons);
  }
}
