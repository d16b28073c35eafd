package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import dev.kvorum.kvnode.shard.machine.StoredValue;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartFormatTest {

  private static final int ROWS = 400;
  private static final int VALUE_BYTES = 6_000;

  @ParameterizedTest
  @CsvSource({"400, 103", "2, 5"})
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
}
