package dev.kvorum.kvnode.cli.format;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Marks the first and the last row of an export, so that an import notices a missing part. The mark
 * is a field of those rows, because tools that read line by line would take a line of its own for a
 * key.
 */
enum ExportMark {
  BEGIN,
  END,
  /** On the last row of an export that a limit has ended before the end of its range. */
  PART,
  /** On the only row, or on the one line of an export without rows. */
  WHOLE;

  static final String FIELD = "export";

  static ExportMark ofLastRow(long rows) {
    return rows > 1 ? END : WHOLE;
  }

  static boolean isMark(JsonMember member) {
    return Stream.of(values())
        .anyMatch(mark -> member.equals(JsonMember.string(FIELD, mark.text())));
  }

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Counts the marks of a file. It may hold several exports, and its rows may have been sorted. */
  static final class Balance {
    private long unfinished;
    private boolean hasPart;

    void add(String mark) {
      switch (mark) {
        case "begin" -> unfinished++;
        case "end" -> unfinished--;
        case "part" -> hasPart = true;
        default -> {}
      }
    }

    Optional<String> gap() {
      if (hasPart) {
        return Optional.of("--limit has ended this export before the end of its range");
      }
      if (unfinished < 0) {
        return Optional.of("it has the last row of an export, but not the first one");
      }
      return unfinished > 0
          ? Optional.of("it has the first row of an export, but not the last one")
          : Optional.empty();
    }
  }
}
