package dev.kvorum.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** A socket whose reads and writes end at a deadline, and after a time without progress. */
final class TimedSocket extends InputStream {
  /** The empty send buffer of a socket takes this much, so a small request needs no timer. */
  private static final int UNBLOCKED_BYTES_MAX = 8 << 10;

  private static final int SLICE_BYTES = 128 << 10;

  private final Socket tcp;
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private long silenceNanos;
  private long deadlineNanos;
  private boolean hasDeadline;

  /**
   * @param socket {@code tcp} itself, or TLS over it
   */
  TimedSocket(Socket tcp, Socket socket, Duration silence) throws IOException {
    this.tcp = tcp;
    this.socket = socket;
    in = socket.getInputStream();
    out = socket.getOutputStream();
    limit(silence);
  }

  Duration silence() {
    return Duration.ofNanos(silenceNanos);
  }

  void limit(Duration silence) {
    silenceNanos = silence.toNanos();
    hasDeadline = false;
  }

  void limit(Duration silence, long deadlineNanos) {
    silenceNanos = silence.toNanos();
    this.deadlineNanos = deadlineNanos;
    hasDeadline = true;
  }

  void write(byte[] bytes) throws IOException {
    if (bytes.length <= UNBLOCKED_BYTES_MAX) {
      out.write(bytes);
      return;
    }
    for (int from = 0; from < bytes.length; from += SLICE_BYTES) {
      writeWithTimer(bytes, from, Math.min(SLICE_BYTES, bytes.length - from));
    }
  }

  /** Sockets have no timeout for writes: only closing one ends a blocked write. */
  private void writeWithTimer(byte[] bytes, int from, int length) throws IOException {
    var isLate = new AtomicBoolean();
    Future<?> alarm =
        Alarms.after(
            Duration.ofMillis(waitMillis()),
            () -> {
              isLate.set(true);
              abort();
            });
    try {
      out.write(bytes, from, length);
    } catch (IOException broken) {
      throw isLate.get() ? new SocketTimeoutException("the send is blocked") : broken;
    } finally {
      alarm.cancel(false);
    }
  }

  @Override
  public int read() throws IOException {
    socket.setSoTimeout(waitMillis());
    return in.read();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    socket.setSoTimeout(waitMillis());
    return in.read(target, offset, length);
  }

  private int waitMillis() throws SocketTimeoutException {
    long nanos =
        hasDeadline ? Math.min(silenceNanos, deadlineNanos - System.nanoTime()) : silenceNanos;
    if (nanos < 0) {
      throw new SocketTimeoutException("the deadline has passed");
    }
    return (int) Math.min(Integer.MAX_VALUE, nanos / 1_000_000 + 1);
  }

  /** Never blocks, unlike the close of TLS. Any thread may call it. */
  void abort() {
    closeQuietly(tcp);
  }

  @Override
  public void close() {
    closeQuietly(socket);
  }

  static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException alreadyGone) {
      // The response was read, or its absence was reported.
    }
  }
}
