package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.http.DurationText;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client for a node's admin port. It doesn't retry: the next reconciliation decides again what to
 * ask.
 */
public final class NodeAdminClient {

  /** A healthy node answers in milliseconds. */
  private static final Duration CONNECT = Duration.ofSeconds(1);

  private static final Duration READ = Duration.ofSeconds(2);

  /** For changes, which are committed first, and for a permit, which takes up to two seconds. */
  private static final Duration CHANGE = Duration.ofSeconds(8);

  private final HttpClient http;
  private final Duration readTimeout;
  private final Duration changeTimeout;

  public NodeAdminClient() {
    this(HttpClient.newBuilder().connectTimeout(CONNECT).build());
  }

  /**
   * @param http the client for nodes without TLS
   */
  public NodeAdminClient(HttpClient http) {
    this(http, READ, CHANGE);
  }

  public NodeAdminClient(HttpClient http, Duration readTimeout, Duration changeTimeout) {
    this.http = http;
    this.readTimeout = readTimeout;
    this.changeTimeout = changeTimeout;
  }

  public <A> AdminResponse<A> send(AdminEndpoint node, AdminRequest<A> wanted) throws IOException {
    String address = node.address();
    Duration deadline = wanted.isRead() ? readTimeout : changeTimeout;
    byte[] body = wanted.http().body();
    HttpRequest request =
        HttpRequest.newBuilder(node.uri(wanted.http().target()))
            .method(
                wanted.route().method(),
                body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body))
            .build();
    // The request's own timeout covers only the time until the response begins. If the machine
    // failed in the middle of one, the wait would never end.
    var answer = node.tls().orElse(http).sendAsync(request, BodyHandlers.ofByteArray());
    try {
      return AdminAnswers.of(
          wanted.route(), answer.get(deadline.toMillis(), TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      throw new IOException(
          "%s has not answered within %s".formatted(address, DurationText.of(deadline)), e);
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while asking " + address, e);
    } finally {
      answer.cancel(true);
    }
  }
}
