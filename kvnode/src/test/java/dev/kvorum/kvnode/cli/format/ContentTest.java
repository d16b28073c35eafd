package dev.kvorum.kvnode.cli.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.http.common.HttpLimits;
import org.junit.jupiter.api.Test;

class ContentTest {

  @Test
  void limitsAreThoseOfNodes() {
    assertEquals(HttpLimits.DEFAULT.keyBytesMax(), Content.KEY_BYTES_MAX);
    assertEquals(HttpLimits.DEFAULT.valueBytesMax(), Content.VALUE_BYTES_MAX);
  }
}
