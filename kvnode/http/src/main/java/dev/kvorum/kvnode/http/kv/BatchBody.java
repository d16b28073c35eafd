package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.text.JsonLines;
import java.util.ArrayList;
import java.util.List;

/**
 * The complete body of a batch, which is read before its first line is carried out. So a batch with
 * one bad line changes nothing.
 */
record BatchBody(byte[] bytes, LineFormat format) {

  /** After so many lines other virtual threads get their turn. */
  static final int LINES_AT_ONCE = 64;

  /** No fewer than the lines that {@link #parse} can return; found without parsing. */
  int linesAtMost() {
    return switch (format) {
      case NDJSON -> 1 + count('\n', bytes.length);
      case JSON -> count('{', bytes.length);
    };
  }

  private int count(char wanted, int end) {
    int count = 0;
    for (int i = 0; i < end; i++) {
      count += bytes[i] == wanted ? 1 : 0;
    }
    return count;
  }

  /** Refuses the batch if any line is malformed, or if there are too many. */
  List<BatchLine> parse(HttpLimits limits, int linesMax) {
    requireUtf8();
    var parser = new BatchParser(limits);
    return switch (format) {
      case NDJSON -> textLines(parser, linesMax);
      case JSON -> new BatchArray(parser, linesMax).parse(bytes, afterByteOrderMark());
    };
  }

  /** Blank lines are skipped. */
  private List<BatchLine> textLines(BatchParser parser, int linesMax) {
    List<BatchLine> lines = new ArrayList<>();
    int number = 1;
    for (int from = afterByteOrderMark(); from < bytes.length; number++) {
      int end = end(from);
      int first = afterBlanks(from, end);
      if (first < end) {
        if (lines.size() == linesMax) {
          throw tooManyLines(linesMax);
        }
        try {
          lines.add(parser.parse(bytes, first, end));
        } catch (BatchParser.BadLine e) {
          throw badLine(number, e.what());
        }
      }
      from = end + 1;
      if (number % LINES_AT_ONCE == 0) {
        Thread.yield();
      }
    }
    return lines;
  }

  static Problem.ProblemException tooManyLines(int linesMax) {
    return Problem.of(
            ProblemType.BODY_TOO_LARGE,
            "This batch may have at most "
                + linesMax
                + " lines. Nothing was done: send it in parts.")
        .asException();
  }

  /**
   * @param number of the line, from 1
   */
  static Problem.ProblemException badLine(int number, String what) {
    return bad(ProblemType.BAD_BODY, "Line " + number + ": " + what);
  }

  static Problem.ProblemException bad(ProblemType type, String what) {
    return Problem.of(type, what + " Nothing was done in this batch.").asException();
  }

  /**
   * Refuses the batch for a line that was parsed.
   *
   * @param index among the lines that {@link #parse} has returned
   */
  Problem.ProblemException refusal(ProblemType type, int index, String what) {
    int number = format == LineFormat.JSON ? index + 1 : textLineNumber(index);
    return bad(type, "Line " + number + ": " + what);
  }

  /** The number of a line in the body, which counts blank ones too. */
  private int textLineNumber(int index) {
    int number = 0;
    int parsed = -1;
    for (int from = afterByteOrderMark(); parsed < index; number++) {
      int end = end(from);
      if (afterBlanks(from, end) < end) {
        parsed++;
      }
      from = end + 1;
    }
    return number;
  }

  /** Strictly, as Jackson isn't: it would store other bytes than were sent. */
  private void requireUtf8() {
    int valid = JsonLines.utf8Length(bytes);
    if (valid < bytes.length) {
      String where =
          format == LineFormat.JSON ? "Byte " + (valid + 1) : "Line " + (1 + count('\n', valid));
      throw bad(
          ProblemType.BAD_BODY,
          where + ": It is not UTF-8. Give other bytes as key64 and value64, in base64url.");
    }
  }

  /** Some editors write one before the first line. */
  private int afterByteOrderMark() {
    return bytes.length >= 3
            && bytes[0] == (byte) 0xEF
            && bytes[1] == (byte) 0xBB
            && bytes[2] == (byte) 0xBF
        ? 3
        : 0;
  }

  private int end(int from) {
    int at = from;
    while (at < bytes.length && bytes[at] != '\n') {
      at++;
    }
    return at;
  }

  private int afterBlanks(int from, int to) {
    int at = from;
    while (at < to && (bytes[at] == ' ' || bytes[at] == '\t' || bytes[at] == '\r')) {
      at++;
    }
    return at;
  }
}
