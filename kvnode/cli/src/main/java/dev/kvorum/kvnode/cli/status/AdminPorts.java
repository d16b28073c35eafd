package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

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
    try (HttpConnection connection = HttpConnection.open(endpoint, timeout)) {
      Response response = connection.exchange(Request.get("/admin/status"));
      Optional<ProblemDetail> problem = response.problem();
      if (problem.isPresent()) {
        return new AdminResponse.Failure(endpoint, refusal(problem.get()));
      }
      JsonNode document = JSON.readTree(response.bytes());
      return new AdminResponse.Success(endpoint, StatusParser.read(document), document);
    } catch (ConnectFailedException nobody) {
      return new AdminResponse.Failure(
          endpoint, nobody.isOfTls() ? nobody.reason() : "not running");
    } catch (NoResponseException lost) {
      return new AdminResponse.Failure(endpoint, lost.kind().description());
    } catch (IOException | IllegalArgumentException broken) {
      return new AdminResponse.Failure(
          endpoint, Objects.requireNonNullElse(broken.getMessage(), broken.toString()));
    }
  }

  private static String refusal(ProblemDetail problemDetail) {
    if (!problemDetail.isFromNode()) {
      return problemDetail.summary();
    }
    String status = "status " + problemDetail.status();
    return problemDetail.detail().isEmpty() ? status : status + ", " + problemDetail.detail();
  }
}
