package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class EngineExceptionTest {

  @Test
  void aShortageIsNoDamage() {
    assertFalse(damageBy(new FileSystemException("/a", null, "Too many open files")).isDamage());
    assertFalse(damageBy(new OutOfMemoryError("unable to create native thread")).isDamage());
    assertTrue(damageBy(new IOException("a wrong checksum")).isDamage());
  }

  private static EngineException damageBy(Throwable cause) {
    return new EngineException(EngineException.Reason.DAMAGED, "it can't be restored", cause);
  }
}
