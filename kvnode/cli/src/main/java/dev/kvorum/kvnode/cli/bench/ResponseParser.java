package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.AnswerJudge;
import dev.kvorum.client.http.ExpectedAnswer;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.ResponseHead;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.Optional;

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
  private Optional<ResponseHead> lastHead = Optional.empty();
  private boolean reusable;
  private final ByteArrayOutputStream bodyStart = new ByteArrayOutputStream();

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
    // Of a success, the judge only needs to know whether it has a body.
    int room = (status() >= REFUSED_FROM ? REFUSAL_BYTES_MAX : 1) - bodyStart.size();
    bodyStart.write(buffer.array(), 0, Math.min(buffer.position(), room));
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
    return lastHead.orElseThrow().status();
  }

  /** Judges the last complete response; empty for a node's success. */
  Optional<ProblemDetail> problem(ExpectedAnswer expected) {
    return AnswerJudge.judge(expected, lastHead.orElseThrow(), bodyStart.toByteArray());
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
      ResponseHead head =
          new ResponseHead(Arrays.copyOf(buffer.array(), end), end - END_OF_HEAD.length / 2);
      int headStatus = head.status();
      long length = headStatus < FINAL_FROM || headStatus == 204 ? 0 : lengthOf(head);
      boolean keepsOpen = head.header("Connection").filter("close"::equalsIgnoreCase).isEmpty();
      buffer.flip().position(end);
      buffer.compact();
      if (headStatus >= FINAL_FROM) {
        lastHead = Optional.of(head);
        bodyStart.reset();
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
    String length = head.header("Content-Length").orElseThrow(() -> withoutLength(head));
    try {
      return Long.parseLong(length);
    } catch (NumberFormatException unreadable) {
      throw new IOException("the answer's length is unreadable: '" + length + "'", unreadable);
    }
  }

  /** The pages of proxies often come in chunks. */
  private static ProtocolException withoutLength(ResponseHead head) {
    return new ProtocolException(
        AnswerJudge.judge(ExpectedAnswer.KEY_WRITTEN, head, new byte[0])
                .map(problem -> problem.summary() + "; it")
                .orElse("an answer")
            + " does not declare its length");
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
