package dev.kvorum.kvnode.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JsonLinesTest {
  @Test
  void longValuesAreWrittenLikeShortOnes() throws IOException {
    String text = "a\"\n\0é€😀 x";
    String once = member(text.getBytes(StandardCharsets.UTF_8));
    assertEquals(
        "{\"v\":\"" + once.substring(6, once.length() - 2).repeat(5000) + "\"}",
        member(text.repeat(5000).getBytes(StandardCharsets.UTF_8)));
    byte[] binary = new byte[50_000];
    binary[binary.length - 1] = -1;
    assertEquals("{\"v64\":\"" + Base64Text.of(binary) + "\"}", member(binary));
  }

  @Test
  void eachByteAtEachPlaceIsWrittenAsInAString() throws IOException {
    var mapper = new com.fasterxml.jackson.databind.ObjectMapper();
    for (int length : new int[] {1, 7, 8, 9, 17}) {
      for (int at = 0; at < length; at++) {
        for (int each = 0; each < 256; each++) {
          byte[] value = "x".repeat(length).getBytes(StandardCharsets.UTF_8);
          value[at] = (byte) each;
          String expected =
              each < 128
                  ? "{\"v\":"
                      + mapper.writeValueAsString(new String(value, StandardCharsets.UTF_8))
                      + "}"
                  : "{\"v64\":\"" + Base64Text.of(value) + "\"}";
          assertEquals(expected, member(value));
        }
      }
    }
  }

  private static String member(byte[] value) throws IOException {
    var out = new ByteArrayOutputStream();
    var lines = new JsonLines();
    try (JsonGenerator json = lines.open(out)) {
      json.writeStartObject();
      lines.member(json, "v", value);
      json.writeEndObject();
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void unicodeLineBreaksAreEscapedInShortAndLongValues() throws IOException {
    for (int count : new int[] {1, 5_000}) {
      var out = new ByteArrayOutputStream();
      var lines = new JsonLines();
      try (var json = lines.open(out)) {
        json.writeStartObject();
        lines.member(
            json, "value", "ü\u0085\u2028\u2029".repeat(count).getBytes(StandardCharsets.UTF_8));
      }
      assertEquals(
          "{\"value\":\"" + "ü\\u0085\\u2028\\u2029".repeat(count) + "\"}",
          out.toString(StandardCharsets.UTF_8));
    }
  }
}
