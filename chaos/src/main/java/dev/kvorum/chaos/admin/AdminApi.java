package dev.kvorum.chaos.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** The admin requests that a run needs; each is sent to one node. */
public final class AdminApi implements AutoCloseable {

  /** A node that answers later than this counts as gone when a strike chooses its nodes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** A node checks for up to two seconds whether it may stop. */
  private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(5);

  private final ObjectMapper json = new ObjectMapper();
  private final ClusterCredentials credentials;

  /** It is made anew after a failed handshake, with the CAs of that time. */
  private Optional<HttpClient> http = Optional.empty();

  public AdminApi(ClusterCredentials credentials) {
    this.credentials = credentials;
  }

  /** The id of the node itself: {@code curl http://HOST:9080/admin/status}. */
  public String nodeId(URI admin) throws IOException {
    return status(admin).path("nodeId").asText();
  }

  /** {@code curl http://HOST:9080/admin/cluster}. */
  public ClusterResponse cluster(URI admin) throws IOException {
    return ClusterResponse.of(read(send("GET", admin, "/admin/cluster", TIMEOUT)));
  }

  /** {@code curl http://HOST:9080/health/ready}; a node that doesn't answer is not ready. */
  public boolean isReady(URI admin) {
    try {
      return send("GET", admin, "/health/ready", TIMEOUT).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /** {@code curl http://HOST:9080/health/live}. */
  public boolean isLive(URI admin) {
    try {
      return send("GET", admin, "/health/live", TIMEOUT).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /** Such a node isn't ready, but votes, replicates and serves. */
  public boolean isWarmingUp(URI admin) {
    try {
      return status(admin).path("phase").asText().equals("warming-up");
    } catch (IOException e) {
      return false;
    }
  }

  private JsonNode status(URI admin) throws IOException {
    return read(send("GET", admin, "/admin/status", TIMEOUT));
  }

  /** The status of the answer to a request that needs the admin level {@code view}. */
  public int probe(URI admin) throws IOException {
    return send("GET", admin, "/admin/cluster", TIMEOUT).statusCode();
  }

  /** A node's answer to the request to stop it. */
  public record Permission(boolean granted, String words) {}

  /** {@code curl -X POST http://HOST:9080/admin/safe-to-stop}: sent to the node that is to stop. */
  public Permission permit(URI admin) throws IOException {
    HttpResponse<String> response = send("POST", admin, "/admin/safe-to-stop", PERMIT_TIMEOUT);
    if (response.statusCode() == 200) {
      return new Permission(true, "permitted");
    }
    String reasons = json.readTree(response.body()).path("reasons").toString();
    return new Permission(false, response.statusCode() + " " + reasons);
  }

  private JsonNode read(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException(response.uri() + " answered " + response.statusCode());
    }
    return json.readTree(response.body());
  }

  private HttpResponse<String> send(String method, URI admin, String path, Duration timeout)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(admin.resolve(path)).method(method, BodyPublishers.noBody());
    credentials.headers().forEach(request::header);
    // This timeout covers the whole response; the request's own timeout ends when a response
    // begins.
    var answer = client().sendAsync(request.build(), BodyHandlers.ofString());
    try {
      return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("%s has not answered within %s".formatted(admin, timeout), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SSLException) {
        close();
      }
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking " + admin);
    } finally {
      answer.cancel(true);
    }
  }

  private synchronized HttpClient client() throws IOException {
    if (http.isEmpty()) {
      http =
          Optional.of(
              HttpClient.newBuilder()
                  .connectTimeout(TIMEOUT)
                  .sslContext(credentials.sslContext())
                  .sslParameters(credentials.checkingName(new SSLParameters()))
                  .build());
    }
    return http.get();
  }

  @Override
  public synchronized void close() {
    http.ifPresent(HttpClient::shutdownNow);
    http.ifPresent(HttpClient::close);
    http = Optional.empty();
  }
}
