package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.text.JsonLines;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the complete body of a batch before its first line is carried out. So a batch with one bad
 * line changes nothing.
 */
final class BatchBody {

  /** After so many lines other virtual threads get their turn. */
  private static final int LINES_AT_ONCE = 64;

  private final HttpLimits limits;

  BatchBody(HttpLimits limits) {
    this.limits = limits;
  }

  /** The number of lines, blank ones included. */
  static int countLines(byte[] body) {
    int lines = 1;
    for (byte each : body) {
      if (each == '\n') {
        lines++;
      }
    }
    return lines;
  }

  /**
   * Refuses the batch if any line is malformed, or if there are too many. Blank lines are skipped.
   */
  List<BatchLine> parse(byte[] body, int linesMax) {
    requireUtf8(body);
    var parser = new BatchParser(limits);
    List<BatchLine> lines = new ArrayList<>();
    int number = 1;
    for (int from = afterByteOrderMark(body); from < body.length; number++) {
      int end = end(body, from);
      int first = afterBlanks(body, from, end);
      if (first < end) {
        if (lines.size() == linesMax) {
          throw tooManyLines(linesMax);
        }
        lines.add(line(parser, body, first, end, number));
      }
      from = end + 1;
      if (number % LINES_AT_ONCE == 0) {
        Thread.yield();
      }
    }
    return lines;
  }

  private static Problem.ProblemException tooManyLines(int linesMax) {
    return Problem.of(
            ProblemType.BODY_TOO_LARGE,
            "This batch may have at most "
                + linesMax
                + " lines. Nothing was done: send it in parts.")
        .asException();
  }

  private static BatchLine line(BatchParser parser, byte[] body, int from, int to, int number) {
    try {
      return parser.parse(body, from, to);
    } catch (BatchParser.BadLine e) {
      throw bad(number, e.what());
    }
  }

  private static Problem.ProblemException bad(int line, String what) {
    return bad(ProblemType.BAD_BODY, line, what);
  }

  private static Problem.ProblemException bad(ProblemType type, int line, String what) {
    return Problem.of(type, "Line " + line + ": " + what + " Nothing was done in this batch.")
        .asException();
  }

  /**
   * Refuses the batch for a line that was parsed.
   *
   * @param index among the lines that {@link #parse} has returned
   */
  static Problem.ProblemException bad(ProblemType type, byte[] body, int index, String what) {
    return bad(type, number(body, index), what);
  }

  /** The number of a line in the body, which counts blank ones too. */
  private static int number(byte[] body, int index) {
    int number = 0;
    int parsed = -1;
    for (int from = afterByteOrderMark(body); parsed < index; number++) {
      int end = end(body, from);
      if (afterBlanks(body, from, end) < end) {
        parsed++;
      }
      from = end + 1;
    }
    return number;
  }

  /** Strictly, as Jackson isn't: it would store other bytes than were sent. */
  private static void requireUtf8(byte[] body) {
    int valid = JsonLines.utf8Length(body);
    if (valid < body.length) {
      int line = 1;
      for (int i = 0; i < valid; i++) {
        line += body[i] == '\n' ? 1 : 0;
      }
      throw bad(line, "It is not UTF-8. Give other bytes as key64 and value64, in base64url.");
    }
  }

  /** Some editors write one before the first line. */
  private static int afterByteOrderMark(byte[] body) {
    return body.length >= 3
            && body[0] == (byte) 0xEF
            && body[1] == (byte) 0xBB
            && body[2] == (byte) 0xBF
        ? 3
        : 0;
  }

  private static int end(byte[] body, int from) {
    int at = from;
    while (at < body.length && body[at] != '\n') {
      at++;
    }
    return at;
  }

  private static int afterBlanks(byte[] body, int from, int to) {
    int at = from;
    while (at < to && (body[at] == ' ' || body[at] == '\t' || body[at] == '\r')) {
      at++;
    }
    return at;
  }
}
