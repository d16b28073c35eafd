package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.Token;
import java.util.SplittableRandom;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

/** Untrusted input can't inject lines or control characters into the log. */
class LogfmtFormatterTest {

  private static final char ESC = 0x1b;

  @Test
  void controlCharactersAreWrittenByTheirCode() {
    assertEquals(
        "\"a\\x1b[2Jb\\x0dc\\x00\\x7f\\x9b\\u202e \\\"d\\\" \\\\x \\n e\"",
        message("a" + ESC + "[2Jb\rc\0\u007f\u009b\u202e \"d\" \\x \n\te"));
  }

  @Test
  void textOfManyScriptsStaysAsItIs() {
    assertEquals("\"naïve 数据 😀 مرحبا\"", message("naïve 数据 😀 مرحبا"));
  }

  @Test
  void aStrangersExceptionIsOneLineToo() {
    var record = new LogRecord(Level.WARNING, "x");
    record.setThrown(new IllegalStateException("one\r\ntwo" + ESC + "]0;title\u0007"));
    String line = new LogfmtFormatter().format(record);
    assertEquals(1, line.lines().count(), line);
    assertTrue(line.contains("one\\x0d\\ntwo\\x1b]0;title\\x07"), line);
  }

  @Test
  void aLineHasALimitAndSaysWhatItLacks() {
    String line = message("\\".repeat(100_000));
    assertTrue(line.length() < 20_000, () -> line.length() + " characters");
    assertTrue(line.endsWith("\\\\… (91808 more)\""), line.substring(line.length() - 40));
  }

  private static String message(String text) {
    String line = new LogfmtFormatter().format(new LogRecord(Level.INFO, text));
    return line.substring(line.indexOf("msg=") + 4).stripTrailing();
  }

  @Test
  void theSecretOfATokenNeverReachesTheLog() {
    Token token = Token.generate(new SplittableRandom(1));
    var line = new LogRecord(Level.WARNING, "header " + token.text());
    line.setThrown(new IllegalArgumentException(token.text()));
    String logged = new LogfmtFormatter().format(line);
    assertTrue(logged.contains(token.id()) && !logged.contains(token.text().substring(20)), logged);
  }
}
