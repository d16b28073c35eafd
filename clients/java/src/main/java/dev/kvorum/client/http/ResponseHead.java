package dev.kvorum.client.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The status line and headers of a response, kept as bytes: a benchmark reads few of them. */
public final class ResponseHead {

  /** Proxies that compress turn {@code "7"} into {@code W/"7"} or {@code "7-gzip"}. */
  private static final Pattern VERSION =
      Pattern.compile("(?:W/)?\"([0-9]{1,20})(?:-+(?:gzip|br|zstd|deflate))?\"");

  private final byte[] bytes;
  private final int end;
  private final int status;

  /**
   * @param end just after the last header's line, before the empty one
   */
  public ResponseHead(byte[] bytes, int end) throws IOException {
    this.bytes = bytes;
    this.end = end;
    this.status = parseStatus();
  }

  public int status() {
    return status;
  }

  /** The first header of that name. */
  public Optional<String> header(String name) {
    int line = find(name, 0);
    return line < end ? Optional.of(value(line, name)) : Optional.empty();
  }

  /** The first header of that name with another value than this, in any case. */
  Optional<String> headerOtherThan(String name, String expected) {
    for (int line = find(name, 0); line < end; line = find(name, line)) {
      if (!value(line, name).equalsIgnoreCase(expected)) {
        return Optional.of(value(line, name));
      }
    }
    return Optional.empty();
  }

  /** How the body is compressed, if it is. */
  Optional<String> contentEncoding() {
    return headerOtherThan("Content-Encoding", "identity").filter(coding -> !coding.isEmpty());
  }

  /** The start of the next line with that name, or the end. */
  private int find(String name, int after) {
    int line = nextLine(after);
    while (line < end && !isNamed(line, name)) {
      line = nextLine(line);
    }
    return line;
  }

  private String value(int line, String name) {
    int from = line + name.length() + 1;
    return new String(bytes, from, nextLine(line) - from, StandardCharsets.ISO_8859_1).strip();
  }

  /** The version of a key; empty without an ETag, or with one that no node sends. */
  Optional<String> version() {
    return header("ETag").map(VERSION::matcher).filter(Matcher::matches).map(tag -> tag.group(1));
  }

  /** Whether the body has this media type, with any parameters. */
  boolean hasType(String mediaType) {
    return header("Content-Type").orElse("").split(";", 2)[0].strip().equalsIgnoreCase(mediaType);
  }

  private int parseStatus() throws IOException {
    // "HTTP/1.1 200"
    if (end < 12 || bytes[0] != 'H' || bytes[5] != '1' || bytes[8] != ' ') {
      throw new IOException("the server does not speak HTTP/1.1");
    }
    return (bytes[9] - '0') * 100 + (bytes[10] - '0') * 10 + (bytes[11] - '0');
  }

  private int nextLine(int from) {
    for (int at = from; at < end; at++) {
      if (bytes[at] == '\n') {
        return at + 1;
      }
    }
    return end;
  }

  private boolean isNamed(int line, String name) {
    int colon = line + name.length();
    if (colon >= end || bytes[colon] != ':') {
      return false;
    }
    for (int i = 0; i < name.length(); i++) {
      // Header names are letters and dashes: bit 5 is the only difference between cases.
      if ((bytes[line + i] | 0x20) != (name.charAt(i) | 0x20)) {
        return false;
      }
    }
    return true;
  }
}
