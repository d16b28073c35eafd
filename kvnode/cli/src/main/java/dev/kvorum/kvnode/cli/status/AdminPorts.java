package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Asks several admin ports for their node's status: each node knows most about itself and the
 * shards that it leads.
 */
public record AdminPorts(List<Endpoint> all, Duration timeout) {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The responses in the order of the ports; a port that hangs costs its timeout. */
  public List<AdminResponse> ask() {
    return all.stream().map(this::ask).toList();
  }

  private AdminResponse ask(Endpoint endpoint) {
    var node = new Endpoints(List.of(endpoint), timeout);
    try {
      JsonNode document = JSON.readTree(PlainTransport.once(node, AdminRoutes.STATUS.of().http()));
      return new AdminResponse.Success(endpoint, StatusInfo.of(document), document);
    } catch (CallFailedException failed) {
      return new AdminResponse.Failure(endpoint, why(failed.failure().orElseThrow()));
    } catch (IOException | IllegalArgumentException broken) {
      return new AdminResponse.Failure(
          endpoint, Objects.requireNonNullElse(broken.getMessage(), broken.toString()));
    }
  }

  private static String why(Failure failure) {
    return switch (failure) {
      case Failure.Unreachable nobody ->
          nobody
              .cause()
              .ofTls()
              .or(nobody.cause()::late)
              .map(ConnectFailedException::reason)
              .orElse("not running");
      case Failure.Lost lost ->
          lost.cause() instanceof NoResponseException none
              ? none.kind().description()
              : lost.reason();
      case Failure.Answered answered -> refusal(answered.detail());
    };
  }

  private static String refusal(ProblemDetail problemDetail) {
    if (!problemDetail.isFromNode()) {
      return problemDetail.summary();
    }
    String status = "status " + problemDetail.status();
    return problemDetail.detail().isEmpty() ? status : status + ", " + problemDetail.detail();
  }
}
