package dev.kvorum.kvnode.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.BooleanSupplier;

/** Forwards connections to a port, and breaks some in the middle of an answer. */
final class AnswerDroppingProxy implements AutoCloseable {
  private final ServerSocket socket = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

  /**
   * @param drops is asked for each piece of an answer; if it says so, the client gets only half
   */
  AnswerDroppingProxy(int port, BooleanSupplier drops) throws IOException {
    Thread.startVirtualThread(
        () -> {
          try {
            while (true) {
              Socket client = socket.accept();
              Thread.startVirtualThread(() -> serve(client, port, drops));
            }
          } catch (IOException closed) {
            // The test has ended.
          }
        });
  }

  String url() {
    return "http://127.0.0.1:" + socket.getLocalPort();
  }

  private static void serve(Socket client, int port, BooleanSupplier drops) {
    try (client;
        var node = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Thread.startVirtualThread(() -> forward(client, node, () -> false));
      forward(node, client, drops);
    } catch (IOException nodeIsDown) {
      // The client sees a broken connection.
    }
  }

  private static void forward(Socket from, Socket to, BooleanSupplier drops) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] piece = new byte[64 << 10];
      for (int bytes; (bytes = from.getInputStream().read(piece)) > 0; ) {
        boolean isDropped = drops.getAsBoolean();
        to.getOutputStream().write(piece, 0, isDropped ? bytes / 2 : bytes);
        if (isDropped) {
          return;
        }
      }
    } catch (IOException ended) {
      // By either side.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
