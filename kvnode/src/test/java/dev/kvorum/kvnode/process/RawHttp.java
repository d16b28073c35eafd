package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.Utf8;
import dev.kvorum.kvnode.http.RawConnection;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;

/** One HTTP connection that never retries or reconnects by itself. */
final class RawHttp implements Closeable {

  /** The connection failed before anything was sent. */
  static final class NotConnected extends IOException {
    private static final long serialVersionUID = 1;

    NotConnected(IOException cause) {
      super(cause);
    }
  }

  record Answer(int status, Map<String, String> headers, String body) {
    /** The version in the ETag. */
    long version() {
      return Long.parseUnsignedLong(headers.get("etag").replace("\"", ""));
    }
  }

  private final RawConnection connection;

  RawHttp(int port, int timeoutMillis) throws NotConnected {
    try {
      var socket = new Socket();
      socket.connect(new InetSocketAddress("127.0.0.1", port), timeoutMillis);
      connection = new RawConnection(socket, timeoutMillis);
    } catch (IOException e) {
      throw new NotConnected(e);
    }
  }

  /** Sends one request on a connection of its own, and waits up to a minute for the answer. */
  static Answer once(int port, String method, String path, String body) {
    try (var http = new RawHttp(port, 60_000)) {
      return http.send(method, path, Map.of(), body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Answer send(String method, String path, Map<String, String> headers, String body)
      throws IOException {
    var head = new StringBuilder(method + " " + path + " HTTP/1.1");
    headers.forEach((name, value) -> head.append("\r\n").append(name).append(": ").append(value));
    RawConnection.Response response = connection.exchange(head.toString(), Utf8.bytes(body));
    return new Answer(response.status(), response.headers(), response.text());
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
