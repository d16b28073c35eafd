package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartFormatTest {

  private static final int ROWS = 400;
  private static final int VALUE_BYTES = 6_000;

  @ParameterizedTest
  @CsvSource({"400, 136", "2, 5"})
  void aPartHasAllRowsWhetherTheyRepeatOrNot(int differentValues, int percentMax) throws Exception {
    List<BackupRow> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      new Random(i % differentValues).nextBytes(value);
      rows.add(new BackupRow(("k" + i).getBytes(UTF_8), value, i + 1, StoredValue.NEVER));
    }

    var members = new ByteArrayOutputStream();
    members.write(PartFormat.pack(rows.subList(0, ROWS / 2)));
    members.write(PartFormat.pack(rows.subList(ROWS / 2, ROWS)));
    byte[] part = members.toByteArray();

    assertTrue(part.length < ROWS * VALUE_BYTES / 100 * percentMax, part.length + " bytes");
    try (var unpacker = new PartFormat.Unpacker(part)) {
      assertEquals(RowChecksum.of(rows), RowChecksum.of(unpacker.next(Integer.MAX_VALUE)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, true",
    "3, true",
    "300, true",
    "50000, true",
    "3, false",
    "300, false",
    "300000, false"
  })
  void rowsOfAnyContentComeBack(int valuePiecesMax, boolean areUsual) throws Exception {
    var random = new Random(valuePiecesMax);
    List<BackupRow> rows = new ArrayList<>();
    for (int i = 0; i < 1_000_000 / (valuePiecesMax + 100); i++) {
      byte[] key = content(random, 5, areUsual);
      long version = random.nextLong(1, Long.MAX_VALUE) >>> random.nextInt(60) | 1;
      long end = random.nextBoolean() ? StoredValue.NEVER : random.nextLong(-9, 1L << 44);
      rows.add(
          switch (areUsual ? -1 : random.nextInt(12)) {
            case 0 -> BackupRow.deletion(key);
            case 1 -> BackupRow.deletion(key, version);
            default -> new BackupRow(key, content(random, valuePiecesMax, areUsual), version, end);
          });
    }

    byte[] part = PartFormat.pack(rows);
    byte[] text = new GZIPInputStream(new ByteArrayInputStream(part)).readAllBytes();

    byte[] expected = RowPage.encodeRows(rows);
    assertArrayEquals(expected, RowPage.encodeRows(unpack(part)));
    // After a blank, the JSON parser reads all lines, as it does in earlier releases.
    byte[] afterBlank = ByteBuffer.allocate(text.length + 1).put((byte) ' ').put(text).array();
    assertArrayEquals(expected, RowPage.encodeRows(unpack(gzip(afterBlank))));
    if (areUsual && valuePiecesMax < 1_000) {
      var plain = new PlainRows(new ByteArrayInputStream(text));
      for (int i = 0; i < rows.size(); i++) {
        assertTrue(plain.next().isPresent(), "line " + i);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'k','value':'v','etag':'\\'7\\'','later':[1]}",
        "{'key':'k','value':'v','etag':'\\'7\\'','expiresAtMillis':9223372036854775807,'later':2}",
        "{'key':'k','value':'v','etag':'\\'7\\'','expiresAtMillis': 9223372036854775807}",
        "{ 'value':'\\u0076', 'key64':'aw', 'etag':'\\'7\\'' }"
      })
  void aRowMayHaveFurtherMembersAndAnyLayout(String line) throws Exception {
    var row = new BackupRow(new byte[] {'k'}, new byte[] {'v'}, 7, StoredValue.NEVER);
    assertEquals(RowChecksum.of(List.of(row)), RowChecksum.of(unpack(gzip(line + "\n"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n"})
  void noBeginningOfALineIsARow(String end) throws Exception {
    String line = "{'key64':'aw','value':'a\\\\b','etag':'\\'7\\'','expiresAtMillis':55}";
    assertEquals(1, unpack(gzip(line + "\n")).size());
    for (int length = 1; length < line.length(); length++) {
      byte[] part = gzip(line + "\n" + line.substring(0, length) + end);
      assertThrows(PartFormat.NoPartException.class, () -> unpack(part), length + " bytes");
    }
  }

  /** Has what JSON escapes, and what looks like the syntax of a line. */
  private static byte[] content(Random random, int piecesMax, boolean isUsual) {
    String[] pieces = {
      "a",
      "\"",
      "\\",
      "\n",
      "\t",
      "\r",
      "n",
      "\",\"etag\":",
      "}",
      "\u00fc",
      "\ud83d\ude00",
      "\b",
      "\u2028",
      "\0"
    };
    int kinds = random.nextInt(1, pieces.length + (isUsual ? -3 : 1));
    var text = new StringBuilder();
    random.ints(random.nextInt(piecesMax + 1), 0, kinds).forEach(i -> text.append(pieces[i]));
    byte[] bytes = text.toString().getBytes(UTF_8);
    if (bytes.length > 0 && random.nextInt(4) == 0) {
      random.nextBytes(bytes);
      bytes[0] = -1; // no UTF-8
    }
    return bytes;
  }

  private static byte[] gzip(String text) throws IOException {
    return gzip(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static byte[] gzip(byte[] text) throws IOException {
    var packed = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(packed)) {
      out.write(text);
    }
    return packed.toByteArray();
  }

  private static List<BackupRow> unpack(byte[] part) throws Exception {
    List<BackupRow> rows = new ArrayList<>();
    try (var unpacker = new PartFormat.Unpacker(part)) {
      while (rows.addAll(unpacker.next(BackupReader.BATCH_BYTES))) {}
    }
    return rows;
  }
}
