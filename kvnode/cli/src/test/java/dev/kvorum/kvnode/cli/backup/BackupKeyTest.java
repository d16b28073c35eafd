package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupKeyTest {

  /** These raw bytes begin like a text in UTF-16. */
  private static final String HEX = "fffe" + "6100".repeat(15);

  private static final byte[] RAW = HexFormat.of().parseHex(HEX);

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aKeyIsTheSameHoweverAnEditorHasSavedIt(Charset charset) throws IOException {
    for (String key : List.of(HEX, Base64.getEncoder().encodeToString(RAW))) {
      for (String mark : List.of("", "\uFEFF")) {
        for (String end : List.of("", "\n", "\r\n")) {
          assertEquals(fingerprint(RAW), fingerprint((mark + key + end).getBytes(charset)));
        }
      }
    }
  }

  @Test
  void theFirstBytesOfARawKeyAreNoByteOrderMark() throws IOException {
    byte[] swapped = HexFormat.of().parseHex(HEX.replace("fffe", "feff"));
    assertNotEquals(fingerprint(RAW), fingerprint(swapped));
  }

  private String fingerprint(byte[] content) throws IOException {
    return BackupKey.read(Files.write(folder.resolve("key"), content)).fingerprint();
  }
}
