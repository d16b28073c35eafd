package dev.kvorum.kvnode.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Streams lines of JSON to an HTTP/1.0 client, for which the end of the connection is the end of
 * the response, also when the node dies. Before {@link #complete}, the bytes sent never end with a
 * complete line, so that the client notices a truncated response.
 */
final class TruncationGuard extends OutputStream {

  private final OutputStream out;
  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

  TruncationGuard(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int end = offset + length;
    while (end > offset && (bytes[end - 1] == '\n' || bytes[end - 1] == '}')) {
      end--;
    }
    if (end > offset) {
      complete();
      out.write(bytes, offset, end - offset);
    }
    kept.write(bytes, end, offset + length - end);
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  /** Sends the held-back end of a line: the response is complete, or more bytes follow. */
  void complete() throws IOException {
    kept.writeTo(out);
    kept.reset();
  }
}
