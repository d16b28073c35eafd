package dev.kvorum.kvnode.engine.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.iq80.leveldb.DBException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileErrorsTest {
  private static final List<UnaryOperator<Throwable>> WRAPPERS =
      List.of(
          error -> error,
          InvocationTargetException::new,
          CompletionException::new,
          DBException::new,
          error -> new IllegalStateException("the library has failed", error));

  @ParameterizedTest
  @CsvSource({
    "Input/output error, true",
    "Structure needs cleaning, true",
    "Permission denied, false"
  })
  void anErrorIsNamedAndJudgedAlikeInAnyTwoWrappers(String text, boolean isDamage) {
    for (var inner : WRAPPERS) {
      for (var outer : WRAPPERS) {
        EngineException failure =
            FileErrors.of("flushing", outer.apply(inner.apply(new IOException(text))));
        assertTrue(failure.getMessage().contains(text), failure::getMessage);
        assertEquals(isDamage, failure.isDamage(), failure::getMessage);
      }
    }
  }
}
