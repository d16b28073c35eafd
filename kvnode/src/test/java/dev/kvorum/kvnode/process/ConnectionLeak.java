package dev.kvorum.kvnode.process;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;

/** A faulty application, which keeps opening connections to a port on loopback. */
final class ConnectionLeak implements AutoCloseable {

  /** More than a node with 1,024 files could take. Beyond it the newest connection is replaced. */
  private static final int OPEN_MAX = 1200;

  private static final int TIMEOUT_MILLIS = 1000;

  private final Deque<Socket> open = new ArrayDeque<>();
  private final Thread thread;
  private volatile boolean isClosed;
  private volatile int tries;

  /**
   * @param request is sent on each connection; no answer is read
   */
  ConnectionLeak(int port, String request) {
    thread = Thread.ofPlatform().daemon().start(() -> leak(port, request));
  }

  /** Waits until it has tried to open all its connections. */
  void awaitFull() {
    ProcessCluster.await("the leak has all its connections", () -> tries >= OPEN_MAX);
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    ProcessCluster.await("the leak ends", () -> !thread.isAlive());
    for (Socket socket : open) {
      socket.close();
    }
  }

  private void leak(int port, String request) {
    for (int count = 1; !isClosed; count++) {
      try {
        if (open.size() == OPEN_MAX) {
          open.removeLast().close();
          LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        open.addLast(new Socket());
        open.getLast().connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MILLIS);
        open.getLast().getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      } catch (IOException e) {
        // The node may refuse connections, or let them wait.
      }
      tries = count;
    }
  }
}
