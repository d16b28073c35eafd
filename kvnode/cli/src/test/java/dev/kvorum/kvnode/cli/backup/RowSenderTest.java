package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowSenderTest {

  @ParameterizedTest
  @CsvSource({"0, 256", "40, 256", "100, 500", "300, 1024"})
  void requestsGrowWithTheQuickestAnswer(long millis, int kibibytes) {
    assertEquals(kibibytes << 10, RowSender.requestBytes(millis));
  }
}
