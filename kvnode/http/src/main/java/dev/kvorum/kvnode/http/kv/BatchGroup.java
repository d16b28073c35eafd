package dev.kvorum.kvnode.http.kv;

import java.util.ArrayList;
import java.util.List;

/** Lines of a batch that one thread carries out together. */
final class BatchGroup {

  /** How the lines reach the store. */
  enum Kind {
    /** One line, as a request of its own would. */
    SINGLE,
    /** As one entry of the log; they have different keys. */
    WRITES,
    /** With one read index, and without waiting for locks. */
    READS,
    /** One line that has met a lock, and waits until its key is free. */
    LOCKED
  }

  /** So that a group is no larger than a single value may be. */
  static final int BYTES_MAX = 256 << 10;

  private static final int LINES_MAX = 128;

  private final Kind kind;
  private final int answerBytesMax;
  private final List<Integer> numbers = new ArrayList<>();
  private final List<BatchLine> lines = new ArrayList<>();
  private int bytes;

  /**
   * @param answerBytesMax the memory that is reserved for the values that it reads
   */
  BatchGroup(Kind kind, int answerBytesMax) {
    this.kind = kind;
    this.answerBytesMax = answerBytesMax;
  }

  Kind kind() {
    return kind;
  }

  int answerBytesMax() {
    return answerBytesMax;
  }

  /** Of the lines in their batch. */
  List<Integer> numbers() {
    return numbers;
  }

  List<BatchLine> lines() {
    return lines;
  }

  boolean hasRoom(BatchLine line) {
    return lines.size() < LINES_MAX && bytes + line.valueBytes() <= BYTES_MAX;
  }

  void add(int number, BatchLine line) {
    numbers.add(number);
    lines.add(line);
    bytes += line.valueBytes();
  }
}
