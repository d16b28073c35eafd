package dev.kvorum.kvnode.cli.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files as people and spreadsheets save them. */
class InputFileTest {

  private static final List<String> ADA_AND_BOB = List.of("u/1=Ada Größe", "u/2=Bob");

  @TempDir private Path folder;

  /** Rows as {@code key=value}, read as a file and as a stream. */
  private List<String> rows(byte[] bytes, ReadOptions options) throws IOException {
    Path file = folder.resolve("file");
    Files.write(file, bytes);
    List<String> ofFile = rows(InputFile.of(() -> Files.newInputStream(file), options));
    assertEquals(ofFile, rows(InputFile.of(new ByteArrayInputStream(bytes), options)));
    return ofFile;
  }

  private static List<String> rows(InputFile input) throws IOException {
    List<String> rows = new ArrayList<>();
    try (RowReader reader = input.open()) {
      for (Optional<Row> row = reader.next(); row.isPresent(); row = reader.next()) {
        rows.add(
            switch (row.get()) {
              case Row.Pair(_, Content key, Content value, _) -> text(key) + "=" + text(value);
              case Row.Malformed(long line, _, String reason, _) -> line + ": " + reason;
            });
      }
    }
    return rows;
  }

  private static String text(Content content) {
    return new String(content.bytes(), StandardCharsets.UTF_8);
  }

  private List<String> rows(String text) throws IOException {
    return rows(text.getBytes(StandardCharsets.UTF_8), ReadOptions.NONE);
  }

  private String refusal(String text, ReadOptions options) {
    UnreadableFileException refused =
        assertThrows(
            UnreadableFileException.class,
            () -> rows(text.getBytes(StandardCharsets.UTF_8), options));
    return refused.getMessage() + "\n" + refused.advice();
  }

  private String refusal(String text) {
    return refusal(text, ReadOptions.NONE);
  }

  private static ReadOptions header(HeaderChoice header) {
    return new ReadOptions(
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        header,
        Optional.empty(),
        Optional.empty(),
        Set.of());
  }

  private static ReadOptions columns(String key, String value) {
    return new ReadOptions(
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        new HeaderChoice.Find(),
        Optional.of(key),
        Optional.of(value),
        Set.of());
  }

  @Test
  void aByteOrderMarkOrTheUserNamesTheEncoding() throws IOException {
    String text = "key,value\r\nu/1,Ada Größe\r\nu/2,Bob\r\n";
    for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "windows-1252")) {
      assertEquals(ADA_AND_BOB, rows(text.getBytes(name), encoded(name)), name);
      if (name.startsWith("UTF")) {
        byte[] marked = ("\ufeff" + text).getBytes(name);
        assertEquals(ADA_AND_BOB, rows(marked, ReadOptions.NONE), name + " with a mark");
        assertEquals(ADA_AND_BOB, rows(marked, encoded("windows-1250")), name + " with a mark");
      }
    }
  }

  @Test
  void otherBytesThanUtf8AreRefusedWithTheirLineAndTheOption() throws IOException {
    String filler = "a,1\n".repeat(100_000);
    Map<String, Long> lines =
        Map.of(
            "key,value\na,1\nb,Łódź\nc,3\n",
            3L,
            "key,value\n" + filler + "b,Łódź\n",
            100_002L,
            "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"Łódź\"}\n",
            2L);
    for (Map.Entry<String, Long> each : lines.entrySet()) {
      byte[] bytes = each.getKey().getBytes("windows-1250");
      assertRefusedForItsEncoding(bytes, each.getValue());
      assertTrue(rows(bytes, encoded("windows-1250")).contains("b=Łódź"));
    }
    assertRefusedForItsEncoding("key,value\na,1\n".getBytes(StandardCharsets.UTF_16LE), 1);
    assertRefusedForItsEncoding("key,value\na,1\n".getBytes(StandardCharsets.UTF_16BE), 1);
  }

  private void assertRefusedForItsEncoding(byte[] bytes, long line) {
    var refused = assertThrows(UnreadableFileException.class, () -> rows(bytes, ReadOptions.NONE));
    assertEquals(line, refused.line());
    assertTrue(refused.advice().contains("--encoding"), refused::advice);
  }

  private static ReadOptions encoded(String charset) {
    return new ReadOptions(
        Optional.empty(),
        Optional.of(Charset.forName(charset)),
        Optional.empty(),
        Optional.empty(),
        new HeaderChoice.Find(),
        Optional.empty(),
        Optional.empty(),
        Set.of());
  }

  @Test
  void separatorsAndLineEndsAreFound() throws IOException {
    for (String separator : List.of(",", ";", "\t", "|")) {
      for (String end : List.of("\n", "\r\n", "\r")) {
        String text =
            String.join(end, "key#value", "u/1#Ada Größe", "u/2#Bob", "", "")
                .replace("#", separator);
        assertEquals(ADA_AND_BOB, rows(text), separator + text.length());
      }
    }
  }

  @Test
  void quotesKeepSeparatorsAndLineBreaks() throws IOException {
    assertEquals(
        List.of("a=x, \"y\"\r\nz", "b=5\" pipe"),
        rows("key,value\r\na,\"x, \"\"y\"\"\r\nz\"\r\nb,5\" pipe\r\n"));
  }

  @Test
  void headersMayHaveOtherSpellingsPlacesAndColumns() throws IOException {
    assertEquals(
        ADA_AND_BOB, rows("Customers;;\n\n Key;No;\"VALUE \"\nu/1;7;Ada Größe\nu/2;8;Bob\n"));
    assertEquals(ADA_AND_BOB, rows("sep=;\r\nKEY;Value\r\nu/1;Ada Größe\r\nu/2;Bob"));
    assertEquals(ADA_AND_BOB, rows("value,key,,,\nAda Größe,u/1,,,\n,,,,\nBob,u/2,,,\n,,,,\n"));
  }

  @Test
  void blanksAfterEachSeparatorAreNoPartOfCells() throws IOException {
    assertEquals(
        List.of("a=1", "b=x, \"y\"", "c= z "),
        rows("key, value\na, 1\nb, \"x, \"\"y\"\"\"\nc, \" z \"\n"));
    assertEquals(List.of("a= 1"), rows("key,value\na, 1\n"));
  }

  @Test
  void aNameAboveOtherKeysMayBeAHeader() throws IOException {
    for (String text : List.of("user_id,e-mail (work)\nu1,a@x.org\n", "sku,2024\n4711,12\n")) {
      assertTrue(refusal(text).contains("line 1: it may be a header or data"), text);
    }
  }

  @Test
  void columnsAreNamedOrNumbered() throws IOException {
    byte[] text = "id,age,name\nu/1,7,Ada Größe\nu/2,8,Bob\n".getBytes(StandardCharsets.UTF_8);
    assertEquals(ADA_AND_BOB, rows(text, columns("ID", "name")));
    String refusal = refusal("id,age,name\n1,7,Ada\n");
    assertTrue(
        refusal.contains("line 1: it may be a header or data: 'id', 'age', 'name'"), refusal);
    String data = "u/1,7,Ada Größe\nu/2,8,Bob\n";
    assertTrue(refusal(data).contains("--key-column 1 --value-column 2"), refusal(data));
    assertEquals(ADA_AND_BOB, rows(data.getBytes(StandardCharsets.UTF_8), columns("1", "3")));
  }

  @Test
  void firstLineIsDataOnlyWhereItCanBeNoHeader() throws IOException {
    assertEquals(ADA_AND_BOB, rows("u/1,Ada Größe\nu/2,Bob\n"));
    String names = "ann,London\nbob,Paris\n";
    assertTrue(refusal(names).contains("--header none"), refusal(names));
    assertEquals(
        List.of("ann=London", "bob=Paris"),
        rows(names.getBytes(StandardCharsets.UTF_8), header(new HeaderChoice.None())));
    String late = "a/1,1\na/2,2\nkey,value\n";
    assertTrue(refusal(late).contains("line 3: it looks like a header"), refusal(late));
  }

  @Test
  void separatorThatCanBeEitherIsAsked() {
    String text = "a/1;1,5\na/2;2,5\n";
    assertTrue(refusal(text).contains("--separator"), refusal(text));
  }

  @Test
  void rowsThatFitNoColumnsAreNamed() throws IOException {
    assertEquals(
        List.of(
            "a=1",
            "3: it has 3 columns, and the file has 2; a cell with a separator in it needs quotes",
            "4: it ends before the value; an empty value needs its separator, too",
            "c=",
            "6: the key is empty; it needs at least one byte"),
        rows("key,value\na,1\nb,hello, world\nx\nc,\n,y\n"));
  }

  @Test
  void openQuoteIsNamedByTheLineWhereItsRowBegins() {
    String refusal = refusal("key,value\na,1\nb,\"open\nc,3\n");
    assertTrue(refusal.startsWith("line 3: a quote in this row is not closed"), refusal);
  }

  @Test
  void encodingsThatCannotBeToldApartAreAsked() {
    for (String name : List.of("windows-1251", "GBK", "Shift_JIS", "EUC-KR")) {
      byte[] text = "key,value\na,1\nb,Москва 東京 東京\n".getBytes(Charset.forName(name));
      var refused =
          assertThrows(UnreadableFileException.class, () -> rows(text, ReadOptions.NONE), name);
      assertEquals(3, refused.line(), name);
      assertTrue(refused.advice().contains("--encoding"), refused.advice());
    }
  }

  @Test
  void strayByteDoesNotMakeUtf8AnotherEncoding() {
    byte[] text = "key,value\na,Größe\nb,#\nc,Größe\n".getBytes(StandardCharsets.UTF_8);
    text[new String(text, StandardCharsets.ISO_8859_1).indexOf('#')] = (byte) 0xe9;
    var refused = assertThrows(UnreadableFileException.class, () -> rows(text, ReadOptions.NONE));
    assertEquals(3, refused.line());
  }

  @Test
  void spreadsheetsThemselvesAreNoText() {
    byte[] packed = {'P', 'K', 3, 4, 20, 0, 6, 0, (byte) 0xff, (byte) 0x80};
    var refused = assertThrows(UnreadableFileException.class, () -> rows(packed, ReadOptions.NONE));
    assertTrue(refused.advice().contains("Save a spreadsheet as CSV"), refused.advice());
  }

  @Test
  void emptyFilesHaveNoRows() throws IOException {
    for (String text : List.of("", "\n", "key,value\n", "\ufeff", "[]")) {
      assertEquals(List.of(), rows(text), text);
    }
  }

  @Test
  void objectsAreReadHoweverTheyAreBrokenIntoLines() throws IOException {
    String ada = "{\"key\":\"u/1\",\"value\":\"Ada Größe\",\"etag\":\"\\\"7\\\"\"}";
    String bob = "{\"value64\":\"Qm9i\",\"key64\":\"dS8y\"}";
    assertEquals(ADA_AND_BOB, rows(ada + "\n" + bob + "\n{\"cursor\":\"AQ\"}\n\n"));
    assertEquals(ADA_AND_BOB, rows("[\n" + ada.replace(",", ",\r\n") + ",\n" + bob + "]"));
  }

  @Test
  void objectsThatAreNoPairsAreNamed() throws IOException {
    assertEquals(
        List.of(
            "1: it has no 'value'",
            "2: 'value' is no string; write it in quotes",
            "3: 'op' can't be imported, only keys, values and their expiry",
            "4: 'key' is given as text and as base64",
            "5: 'value' has half a surrogate pair",
            "6: 'key' is given twice"),
        rows(
            """
            {"key":"a"}
            {"key":"a","value":5}
            {"key":"a","value":"x","op":"get"}
            {"key":"a","key64":"YQ","value":"x"}
            {"key":"a","value":"\\ud800"}
            {"key":"a","key":"b","value":"x"}
            """));
    String cut = "{\"key\":\"a\",\"value\":\"x\"}\n{\"key\":\"b\",\"val";
    assertTrue(refusal(cut).startsWith("line 2: it is no JSON"), refusal(cut));
  }
}
