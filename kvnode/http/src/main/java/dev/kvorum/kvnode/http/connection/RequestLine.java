package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.http.common.HttpLimits;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Normalises a request line that Helidon can't take as it is: one that arrives in pieces, follows
 * an empty line, has bytes outside ASCII (Helidon loses them) or an absolute URL as for a proxy, or
 * is HTTP/1.0 (Helidon refuses it).
 *
 * @param bytes the beginning of an equivalent HTTP/1.1 request; empty if the client closed the
 *     connection
 * @param http10 whether the client speaks HTTP/1.0
 */
record RequestLine(byte[] bytes, boolean http10) {

  private static final int HEAD_BYTES_MAX =
      HttpLimits.REQUEST_LINE_BYTES_MAX + HttpLimits.HEADER_BYTES_MAX;

  /**
   * For a client without a host, which HTTP/1.1 requires; {@code CrossSiteFilter} accepts an IP
   * address.
   */
  private static final byte[] HOST = latin1("Host: 127.0.0.1\r\n");

  private static final byte[] ROOT = latin1("/");
  private static final byte[] EMPTY_LINE = latin1("\r\n");
  private static final byte[] HTTP_10 = latin1(" HTTP/1.0\r\n");
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /** Whether Helidon can take the first bytes of a request as they are. */
  static boolean isPlain(byte[] bytes) {
    int end = 0;
    int colon = 0;
    while (end < bytes.length && bytes[end] > '\r') { // bytes outside ASCII are negative
      if (bytes[end] == ':' && colon == 0) {
        colon = end;
      }
      end++;
    }
    return end > 0
        && end < bytes.length
        && bytes[end] == '\r'
        && bytes[end - 1] != '0'
        && (colon == 0 || !endsScheme(bytes, colon));
  }

  /**
   * Reads to the end of the line, or for HTTP/1.0 to the end of the headers. Input without that end
   * is returned as it is, and Helidon refuses it.
   */
  static RequestLine complete(byte[] first, RequestStream.Client client) {
    byte[] bytes = first;
    boolean emptyLine = false;
    int end = lineEnd(bytes, 0);
    while (end == 0 || !emptyLine && startsWithEmptyLine(bytes)) {
      if (end > 0) { // RFC 9112 §2.2: some clients send an empty line after a body
        emptyLine = true;
        bytes = Arrays.copyOfRange(bytes, EMPTY_LINE.length, bytes.length);
      } else if (bytes.length >= HttpLimits.REQUEST_LINE_BYTES_MAX) {
        return new RequestLine(bytes, false);
      } else {
        byte[] more = bytes.length == 0 ? client.awaitRequest() : client.awaitMore();
        if (more == null) {
          return new RequestLine(bytes, false);
        }
        bytes = joined(bytes, more);
      }
      end = lineEnd(bytes, 0);
    }
    byte[] escaped = withPathAlone(escaped(bytes, end));
    end += escaped.length - bytes.length;
    return endsWith(escaped, end, HTTP_10)
        ? asHttp11(escaped, end, client)
        : new RequestLine(escaped, false);
  }

  /** Whether this colon ends the scheme of an absolute URL. */
  private static boolean endsScheme(byte[] bytes, int colon) {
    if (colon + 2 >= bytes.length || bytes[colon + 1] != '/' || bytes[colon + 2] != '/') {
      return false;
    }
    int begin = colon;
    while (begin > 0 && bytes[begin - 1] != ' ') {
      begin--;
    }
    String scheme = new String(bytes, begin, colon - begin, StandardCharsets.ISO_8859_1);
    return scheme.equalsIgnoreCase("http") || scheme.equalsIgnoreCase("https");
  }

  /** RFC 9112 §3.2.2: a server accepts an absolute URL, too; this reduces it to its path. */
  private static byte[] withPathAlone(byte[] bytes) {
    int target = indexOf(" ", bytes, 0) + 1;
    int colon = indexOf(":/? \n", bytes, target);
    if (colon == bytes.length || bytes[colon] != ':' || !endsScheme(bytes, colon)) {
      return bytes;
    }
    int path = indexOf("/? \n", bytes, colon + "://".length());
    byte[] method = Arrays.copyOf(bytes, target);
    byte[] rest = Arrays.copyOfRange(bytes, path, bytes.length);
    return joined(rest.length > 0 && rest[0] == '/' ? method : joined(method, ROOT), rest);
  }

  /** The index of the next byte that is one of these characters, or the end. */
  private static int indexOf(String characters, byte[] bytes, int from) {
    int at = from;
    while (at < bytes.length && characters.indexOf(bytes[at]) < 0) {
      at++;
    }
    return Math.min(at, bytes.length);
  }

  /** Percent-encodes the bytes outside ASCII in the line. */
  private static byte[] escaped(byte[] bytes, int end) {
    int from = 0;
    while (from < end && bytes[from] >= 0) {
      from++;
    }
    if (from == end) {
      return bytes;
    }
    var escaped = new ByteArrayOutputStream(2 * bytes.length);
    escaped.write(bytes, 0, from);
    for (int i = from; i < end; i++) {
      if (bytes[i] < 0) {
        escaped.writeBytes(latin1("%" + HEX.toHexDigits(bytes[i])));
      } else {
        escaped.write(bytes[i]);
      }
    }
    escaped.write(bytes, end, bytes.length - end);
    return escaped.toByteArray();
  }

  private static RequestLine asHttp11(byte[] line, int end, RequestStream.Client client) {
    byte[] bytes = line;
    bytes[end - EMPTY_LINE.length - 1] = '1';
    int headersEnd = headersEnd(bytes, end);
    while (headersEnd == 0 && bytes.length < HEAD_BYTES_MAX) {
      byte[] more = client.awaitMore();
      if (more == null) {
        return new RequestLine(bytes, true);
      }
      bytes = joined(bytes, more);
      headersEnd = headersEnd(bytes, end);
    }
    String headers =
        new String(bytes, end, Math.max(0, headersEnd - end), StandardCharsets.ISO_8859_1);
    if (("\n" + headers).toLowerCase(Locale.ROOT).contains("\nhost:")) {
      return new RequestLine(bytes, true);
    }
    byte[] rest = Arrays.copyOfRange(bytes, end, bytes.length);
    return new RequestLine(joined(joined(Arrays.copyOf(bytes, end), HOST), rest), true);
  }

  /**
   * The index after the empty line, or after a line with a bad end, which is refused; 0: none yet.
   */
  private static int headersEnd(byte[] bytes, int from) {
    int begin = from;
    for (int end = lineEnd(bytes, begin); end > 0; end = lineEnd(bytes, begin)) {
      if (end - begin <= EMPTY_LINE.length || !endsWith(bytes, end, EMPTY_LINE)) {
        return end;
      }
      begin = end;
    }
    return 0;
  }

  /** The index after the next line feed; 0: none yet. */
  private static int lineEnd(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        return i + 1;
      }
    }
    return 0;
  }

  private static boolean startsWithEmptyLine(byte[] bytes) {
    return endsWith(bytes, Math.min(bytes.length, EMPTY_LINE.length), EMPTY_LINE);
  }

  private static boolean endsWith(byte[] bytes, int end, byte[] last) {
    return end >= last.length && Arrays.equals(bytes, end - last.length, end, last, 0, last.length);
  }

  static byte[] joined(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
