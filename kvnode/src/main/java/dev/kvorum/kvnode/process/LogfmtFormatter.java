package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;

/**
 * Formats each record as one line, {@code ts=… level=… logger=… msg="…"}, with an exception's stack
 * trace as a further value.
 */
public final class LogfmtFormatter extends Formatter {

  /** Longer than any useful message. */
  private static final int MESSAGE_CHARS_MAX = 8 << 10;

  /** Hundreds of frames, as for an endless recursion. */
  private static final int STACK_CHARS_MAX = 64 << 10;

  @Override
  public String format(LogRecord record) {
    var line = new StringBuilder(160);
    line.append("ts=").append(DateTimeFormatter.ISO_INSTANT.format(record.getInstant()));
    line.append(" level=").append(record.getLevel().getName().toLowerCase(Locale.ROOT));
    line.append(" logger=").append(simpleName(record.getLoggerName()));
    line.append(" msg=").append(quoted(formatMessage(record), MESSAGE_CHARS_MAX));
    if (record.getThrown() != null) {
      line.append(" error=").append(quoted(stackOf(record.getThrown()), STACK_CHARS_MAX));
    }
    return line.append('\n').toString();
  }

  private static String simpleName(String logger) {
    return logger == null ? "root" : logger.substring(logger.lastIndexOf('.') + 1);
  }

  private static String stackOf(Throwable thrown) {
    var stack = new StringWriter();
    thrown.printStackTrace(new PrintWriter(stack));
    return stack.toString().strip();
  }

  /** Escapes line breaks and control characters, as messages may contain untrusted input. */
  private static String quoted(String text, int charsMax) {
    String escaped =
        PrintableText.shortened(Token.redact(text), charsMax)
            .replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\t", " ");
    return '"' + PrintableText.escaped(escaped) + '"';
  }
}
