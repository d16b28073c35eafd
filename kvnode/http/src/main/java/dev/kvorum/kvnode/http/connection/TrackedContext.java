package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.admission.ConnectionMemory;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.ServerConnectionException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Helidon's connection context with two replaced parts: the reader takes the client's bytes from a
 * {@link RequestStream}, and reader and writer report their waits to a {@link ClientStallTimer}, as
 * Helidon's sockets have no timeout.
 */
record TrackedContext(ConnectionContext context, RequestStream requests, DataWriter dataWriter)
    implements ConnectionContext {

  private static final System.Logger LOG = System.getLogger(TrackedContext.class.getName());

  static TrackedContext of(
      ConnectionContext context,
      ClientSocket socket,
      ClientStallTimer client,
      ConnectionMemory.Place place,
      Runnable refuse) {
    IntConsumer holdHead =
        bytes -> {
          if (!place.tryHoldHead(bytes)) {
            client.begin();
            refuse.run();
            throw new CloseConnectionException("the heap has no room for the headers of a request");
          }
        };
    return new TrackedContext(
        context,
        new RequestStream(new Reader(socket, client), holdHead),
        new Writer(socket, client));
  }

  @Override
  public DataReader dataReader() {
    return requests.reader();
  }

  private static final class Reader implements RequestStream.Client {

    private final ClientSocket socket;
    private final ClientStallTimer client;
    private boolean isEstablished;

    /** A read can't be taken back, so the next one takes the result of this one. */
    private @Nullable CompletableFuture<Optional<byte[]>> early;

    Reader(ClientSocket socket, ClientStallTimer client) {
      this.socket = socket;
      this.client = client;
    }

    @Override
    public byte @Nullable [] awaitRequest() {
      if (!isEstablished) {
        client.begin();
        isEstablished = socket.handshake();
        client.end(0);
        if (!isEstablished) {
          return null;
        }
      }
      client.beginIdle();
      return read();
    }

    @Override
    public byte @Nullable [] awaitMore() {
      client.begin();
      return read();
    }

    @Override
    public BooleanSupplier watchForEnd() {
      CompletableFuture<Optional<byte[]>> read = early != null ? early : readOnOtherThread();
      early = read;
      return () -> read.isDone() && read.join().isEmpty();
    }

    private CompletableFuture<Optional<byte[]>> readOnOtherThread() {
      Thread waiting = Thread.currentThread();
      var read = new CompletableFuture<Optional<byte[]>>();
      Thread.ofVirtual()
          .name("kvorum-waiting-client")
          .start(
              () -> {
                try {
                  read.complete(Optional.ofNullable(socket.read()));
                } catch (RuntimeException broken) {
                  LOG.log(
                      System.Logger.Level.DEBUG, "the connection of a waiter has broken", broken);
                } finally {
                  read.complete(Optional.empty());
                  LockSupport.unpark(waiting);
                }
              });
      return read;
    }

    private byte @Nullable [] next() {
      CompletableFuture<Optional<byte[]>> begun = early;
      if (begun == null) {
        return socket.read();
      }
      early = null;
      try {
        return begun.get().orElse(null);
      } catch (InterruptedException | ExecutionException e) {
        throw new CloseConnectionException("the connection was closed", e);
      }
    }

    private byte @Nullable [] read() {
      try {
        byte[] bytes = next();
        client.end(bytes == null ? 0 : bytes.length); // null: end of stream
        return bytes;
      } catch (UncheckedIOException e) {
        throw new ServerConnectionException("reading from the client failed", e);
      }
    }
  }

  private record Writer(ClientSocket socket, ClientStallTimer client) implements DataWriter {

    /** The size of one write to the socket: a client that takes so many bytes is alive. */
    private static final int PIECE_BYTES = 8 << 10;

    @Override
    public void writeNow(BufferData buffer) {
      if (buffer.available() <= PIECE_BYTES) {
        writePiece(buffer);
        return;
      }
      byte[] piece = new byte[PIECE_BYTES];
      while (!buffer.consumed()) {
        writePiece(BufferData.create(piece, 0, buffer.read(piece)));
      }
    }

    private void writePiece(BufferData piece) {
      int bytes = piece.available();
      client.beginWrite(bytes);
      socket.write(piece);
      client.end(bytes);
    }

    @Override
    public void writeNow(BufferData... buffers) {
      writeNow(BufferData.create(buffers));
    }

    @Override
    public void write(BufferData buffer) {
      writeNow(buffer);
    }

    @Override
    public void write(BufferData... buffers) {
      writeNow(buffers);
    }
  }

  @Override
  public ListenerContext listenerContext() {
    return context.listenerContext();
  }

  @Override
  public ExecutorService executor() {
    return context.executor();
  }

  @Override
  public Router router() {
    return context.router();
  }

  @Override
  public Optional<ProxyProtocolData> proxyProtocolData() {
    return context.proxyProtocolData();
  }

  @Override
  public HelidonSocket serverSocket() {
    return context.serverSocket();
  }

  @Override
  public PeerInfo remotePeer() {
    return context.remotePeer();
  }

  @Override
  public PeerInfo localPeer() {
    return context.localPeer();
  }

  @Override
  public boolean isSecure() {
    return context.isSecure();
  }

  @Override
  public String socketId() {
    return context.socketId();
  }

  @Override
  public String childSocketId() {
    return context.childSocketId();
  }
}
