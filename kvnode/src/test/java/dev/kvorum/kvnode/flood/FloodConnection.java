package dev.kvorum.kvnode.flood;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * An HTTP connection to loopback that keeps only the beginning of a response, and never retries.
 */
final class FloodConnection implements Closeable {

  private static final int KEPT_BYTES = 4 << 10;
  private static final int TIMEOUT_MILLIS = 50_000;
  private static final Pattern INCOMPLETE = Pattern.compile("\"failed\":[1-9]|\"cursor\":\"");

  private final Socket socket = new Socket();
  private InputStream in = InputStream.nullInputStream();

  /**
   * @param isLast whether the connection takes no further request
   */
  record Response(int status, String beginning, boolean isLast) {

    /** For a small response. A deletion may find no key. */
    boolean isDone() {
      return (status < 300 && !INCOMPLETE.matcher(beginning).find())
          || beginning.contains("problem:key-not-found");
    }
  }

  void connect(int port, Flood.Reading reading) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setSoLinger(true, 0); // the node must not go on with what a closed one has sent
    if (reading == Flood.Reading.UNREAD) {
      socket.setReceiveBufferSize(KEPT_BYTES);
      socket.setSendBufferSize(64 << 10);
    }
    socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MILLIS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  void send(FloodClient.Request request) throws IOException {
    socket.getOutputStream().write(request.nextHead());
    socket.getOutputStream().write(request.body());
  }

  Response exchange(FloodClient.Request request) throws IOException {
    send(request);
    return readRest(request, readStatus());
  }

  int readStatus() throws IOException {
    return Integer.parseInt(line().substring(9, 12));
  }

  /** Reads a watch until it has listed its keys. */
  Response readRest(FloodClient.Request request, int status) throws IOException {
    Map<String, String> headers = new HashMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] header = line.toLowerCase(Locale.ROOT).split(": *", 2);
      headers.put(header[0], header[1]);
    }
    if (headers.getOrDefault("content-type", "").contains("event-stream")) {
      awaitListed();
      return new Response(status, "", true);
    }
    var body = new StringBuilder();
    if (headers.containsKey("transfer-encoding")) {
      for (String chunk = chunk(); !chunk.isEmpty(); chunk = chunk()) {
        body.append(body.length() < KEPT_BYTES ? chunk : "");
      }
    } else if (!request.head().startsWith("HEAD")) {
      body.append(beginningOf(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
    }
    return new Response(status, body.toString(), "close".equals(headers.get("connection")));
  }

  private void awaitListed() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(FloodClient.TIMEOUT_SECONDS);
    for (String chunk = chunk(); !chunk.contains("event: listed"); chunk = chunk()) {
      if (chunk.isEmpty() || System.nanoTime() - deadline > 0) {
        throw new IOException("the watch has not listed its keys");
      }
    }
  }

  private String chunk() throws IOException {
    String chunk = beginningOf(Integer.parseInt(line(), 16));
    line();
    return chunk;
  }

  private String beginningOf(int bytes) throws IOException {
    byte[] kept = in.readNBytes(Math.min(bytes, KEPT_BYTES));
    in.skipNBytes(bytes - kept.length);
    return new String(kept, StandardCharsets.ISO_8859_1);
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the node has closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
