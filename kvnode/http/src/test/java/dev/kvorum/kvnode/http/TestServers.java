package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.metrics.Metrics;
import java.io.IOException;

/** Both HTTP ports with a fake store and a fake node behind them. */
public final class TestServers implements AutoCloseable {

  public final FakeStore store = new FakeStore();
  public final FakeNode node = new FakeNode();
  public final FakeCluster cluster = new FakeCluster();
  public final Metrics metrics = new Metrics(node, cluster.control);
  final HttpServers servers;

  public TestServers() {
    this(HttpLimits.DEFAULT);
  }

  public TestServers(HttpLimits limits) {
    this(HttpOptions.onAnyPort().with(limits));
  }

  public TestServers(HttpOptions options) {
    servers = HttpServers.start(options, store, node, cluster.control, metrics);
  }

  /**
   * @param head request line without the version, and more headers after CRLF
   */
  public Response client(String head) throws IOException {
    return client(head, "");
  }

  public Response client(String head, String body) throws IOException {
    return RawConnection.once(servers.clientPort(), versioned(head), RawConnection.latin1(body));
  }

  public Response admin(String head) throws IOException {
    return admin(head, "");
  }

  Response admin(String head, String body) throws IOException {
    return RawConnection.once(servers.adminPort(), versioned(head), RawConnection.latin1(body));
  }

  public String adminUrl() {
    return "http://127.0.0.1:" + servers.adminPort();
  }

  public RawConnection connect() throws IOException {
    return new RawConnection(servers.clientPort());
  }

  public static String versioned(String head) {
    int end = head.indexOf('\r');
    return end < 0
        ? head + " HTTP/1.1"
        : head.substring(0, end) + " HTTP/1.1" + head.substring(end);
  }

  @Override
  public void close() {
    servers.close();
  }
}
