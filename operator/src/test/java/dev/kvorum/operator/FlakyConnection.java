package dev.kvorum.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** A TCP proxy that fails like a network. It passes bytes on without parsing them. */
public final class FlakyConnection implements AutoCloseable {

  private static final int CHUNK_BYTES = 16 * 1024;

  private final String host;
  private final int port;
  private final ServerSocket door;
  private final Set<Line> lines = ConcurrentHashMap.newKeySet();
  private volatile boolean cut;
  private volatile Predicate<String> isStalled = _ -> false;

  /** Guarded by {@link #pause} where threads wait for its end. */
  private volatile boolean silent;

  private final Object pause = new Object();

  /** A proxied connection: its sockets to the client and to the server. */
  private record Line(Socket near, Socket far, boolean[] deaf) {

    private void close() {
      for (Socket each : new Socket[] {near, far}) {
        try {
          each.close();
        } catch (IOException e) {
          // The socket is closed already.
        }
      }
    }
  }

  public FlakyConnection(InetAddress own, String host, int port) throws IOException {
    this.host = host;
    this.port = port;
    this.door = new ServerSocket(0, 50, own);
    Thread.ofVirtual().name("wire").start(this::accept);
  }

  public int port() {
    return door.getLocalPort();
  }

  /** Closes all connections, and new ones at once, as if the server had stopped. */
  public void cut() {
    cut = true;
    lines.forEach(Line::close);
  }

  /** Keeps all connections open without passing on any bytes, as if the server hung. */
  public void hush() {
    silent = true;
  }

  /** Ends {@link #cut} and {@link #hush}; bytes that were held back arrive. */
  public void mend() {
    cut = false;
    synchronized (pause) {
      silent = false;
      pause.notifyAll();
    }
  }

  /**
   * Drops all bytes on connections that are open now, for ever and without closing them, like a NAT
   * that has lost its state. New connections work.
   */
  public void forget() {
    lines.forEach(line -> line.deaf()[0] = true);
  }

  /** Drops all bytes of a connection from the first piece of a request that passes this test. */
  public void stall(Predicate<String> isStalled) {
    this.isStalled = isStalled;
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Socket near = door.accept();
        if (cut) {
          near.close();
          continue;
        }
        Line line = new Line(near, new Socket(host, port), new boolean[1]);
        lines.add(line);
        Thread.ofVirtual().name("wire out").start(() -> pass(line, near, line.far()));
        Thread.ofVirtual().name("wire in").start(() -> pass(line, line.far(), near));
      } catch (IOException e) {
        // The server refuses the connection, or this proxy is being closed; the loop's condition
        // checks that.
      }
    }
  }

  private void pass(Line line, Socket from, Socket to) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
        awaitSound();
        if (from.equals(line.near()) && isStalled.test(new String(chunk, 0, length, ISO_8859_1))) {
          line.deaf()[0] = true;
        }
        if (!line.deaf()[0]) {
          out.write(chunk, 0, length);
        }
      }
    } catch (IOException e) {
      // One side has closed the connection, so the other one is closed, too.
    } finally {
      if (!line.deaf()[0]) {
        line.close();
        lines.remove(line);
      }
    }
  }

  private void awaitSound() throws IOException {
    synchronized (pause) {
      while (silent) {
        try {
          pause.wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IOException("interrupted", e);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    door.close();
    cut = true;
    mend();
    lines.forEach(Line::close);
  }
}
