package dev.kvorum.kvnode.cli.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passes HTTP requests on to a server on loopback, one on each connection, and spoils some. */
final class FaultyProxy implements AutoCloseable {

  enum Fault {
    NONE,
    ANSWERS_503,
    BREAKS_THE_REQUEST,
    /** The server has carried the request out. */
    LOSES_THE_ANSWER,
    CUTS_THE_ANSWER_OFF
  }

  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  final Set<Fault> happened = ConcurrentHashMap.newKeySet();
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int serverPort;
  private final Supplier<Fault> faults;

  FaultyProxy(int serverPort, Supplier<Fault> faults) throws IOException {
    this.serverPort = serverPort;
    this.faults = faults;
    Thread.ofPlatform().daemon().start(this::serve);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        exchange(new BufferedInputStream(client.getInputStream()), client.getOutputStream());
      } catch (IOException e) {
        // The client sees a broken connection, or the proxy is closed.
      }
    }
  }

  private void exchange(InputStream in, OutputStream out) throws IOException {
    String head = head(in);
    if (head.toLowerCase(Locale.ROOT).contains("expect: 100-continue")) {
      out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes());
    }
    Matcher length = LENGTH.matcher(head);
    int bytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
    Fault fault = faults.get();
    happened.add(fault);
    byte[] body = in.readNBytes(fault == Fault.BREAKS_THE_REQUEST ? bytes / 2 : bytes);
    if (fault == Fault.ANSWERS_503) {
      out.write(
          "HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".getBytes());
      return;
    }
    try (var server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      server
          .getOutputStream()
          .write(
              (head.replaceAll("(?im)^connection:.*\r\n", "").strip()
                      + "\r\nConnection: close\r\n\r\n")
                  .getBytes());
      server.getOutputStream().write(body);
      if (fault != Fault.BREAKS_THE_REQUEST) {
        byte[] answer = server.getInputStream().readAllBytes();
        out.write(
            answer,
            0,
            fault == Fault.NONE
                ? answer.length
                : fault == Fault.LOSES_THE_ANSWER ? 0 : answer.length * 3 / 4);
      }
    }
  }

  static String head(InputStream in) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
