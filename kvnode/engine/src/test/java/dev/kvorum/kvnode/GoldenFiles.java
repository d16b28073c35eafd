package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The folders in {@code src/test/resources} with texts and bytes that other programs and versions
 * read. {@code -Dgolden.record=true} records them again.
 */
public enum GoldenFiles {
  HTTP,
  LOG,
  META,
  PEER,
  SHARD;

  private static final int LINE_BYTES = 32;

  public void check(String name, String actual) {
    try {
      if (Boolean.getBoolean("golden.record")) {
        Files.writeString(path(name), actual);
      }
      assertEquals(Files.readString(path(name)), actual, name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The file has the bytes as hexadecimal digits. */
  public void check(String name, byte[] actual) {
    var text = new StringBuilder();
    for (int at = 0; at < actual.length; at += LINE_BYTES) {
      text.append(HexFormat.of().formatHex(actual, at, Math.min(actual.length, at + LINE_BYTES)))
          .append('\n');
    }
    check(name, text.toString());
  }

  public byte[] bytes(String name) {
    try {
      return HexFormat.of().parseHex(Files.readString(path(name)).replace("\n", ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path path(String name) {
    return Path.of("src/test/resources", name().toLowerCase(Locale.ROOT), name);
  }
}
