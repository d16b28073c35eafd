package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.kvnode.cli.ProblemDetail;
import dev.kvorum.kvnode.cli.client.ResponseHead;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;

/**
 * Parses the responses that one connection receives, without blocking. Bodies are discarded, except
 * for the beginning of an error; they need a {@code Content-Length}, as a node's have.
 */
final class ResponseParser {

  private static final int HEAD_BYTES_MAX = 32 * 1024;
  private static final int FINAL_FROM = 200;
  private static final int REFUSED_FROM = 400;
  private static final int REFUSAL_BYTES_MAX = 4 * 1024;
  private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};

  private ByteBuffer buffer = ByteBuffer.allocate(4 * 1024);
  private boolean inBody;
  private long bodyLeft;
  private int status;
  private boolean reusable;
  private final ByteArrayOutputStream refusal = new ByteArrayOutputStream();

  /**
   * Reads what has arrived.
   *
   * @return whether a response is complete now
   */
  boolean read(ReadableByteChannel channel) throws IOException {
    if (channel.read(buffer) < 0) {
      throw new EOFException();
    }
    if (!inBody && !parseHead()) {
      return false;
    }
    if (status >= REFUSED_FROM) {
      int room = REFUSAL_BYTES_MAX - refusal.size();
      refusal.write(buffer.array(), 0, Math.min(buffer.position(), room));
    }
    bodyLeft -= buffer.position();
    buffer.clear();
    if (bodyLeft < 0) {
      throw new IOException("the answer is longer than it said");
    }
    inBody = bodyLeft > 0;
    return !inBody;
  }

  /** The status of the last complete response. */
  int status() {
    return status;
  }

  /** The error in the last complete response. */
  ProblemDetail problem() {
    return ProblemDetail.of(status, refusal.toByteArray());
  }

  /** Whether the connection takes another request. */
  boolean leavesConnectionUsable() {
    return reusable;
  }

  /** Forgets the beginning of a response whose connection is lost. */
  void reset() {
    buffer.clear();
    inBody = false;
  }

  /** Parses a head; the bytes after it stay in the buffer. */
  private boolean parseHead() throws IOException {
    for (int end = endOfHead(); end >= 0; end = endOfHead()) {
      ResponseHead head = new ResponseHead(buffer.array(), end - END_OF_HEAD.length / 2);
      int headStatus = head.status();
      long length = headStatus < FINAL_FROM || headStatus == 204 ? 0 : lengthOf(head);
      boolean keepsOpen = head.header("Connection").filter("close"::equalsIgnoreCase).isEmpty();
      buffer.flip().position(end);
      buffer.compact();
      if (headStatus >= FINAL_FROM) {
        status = headStatus;
        refusal.reset();
        bodyLeft = length;
        reusable = keepsOpen;
        return true;
      }
    }
    if (!buffer.hasRemaining()) {
      grow();
    }
    return false;
  }

  private static long lengthOf(ResponseHead head) throws IOException {
    String length =
        head.header("Content-Length")
            .orElseThrow(() -> new IOException("an answer does not declare its length"));
    try {
      return Long.parseLong(length);
    } catch (NumberFormatException unreadable) {
      throw new IOException("the answer's length is unreadable: '" + length + "'", unreadable);
    }
  }

  /** The index just after the empty line, or -1 while it isn't there. */
  private int endOfHead() {
    byte[] bytes = buffer.array();
    for (int at = 0; at + END_OF_HEAD.length <= buffer.position(); at++) {
      if (bytes[at] == '\r' && Arrays.equals(bytes, at, at + 4, END_OF_HEAD, 0, 4)) {
        return at + END_OF_HEAD.length;
      }
    }
    return -1;
  }

  private void grow() throws IOException {
    if (buffer.capacity() >= HEAD_BYTES_MAX) {
      throw new IOException("the answer's head is longer than " + HEAD_BYTES_MAX + " bytes");
    }
    buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
  }
}
