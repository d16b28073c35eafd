package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.kvorum.kvnode.http.RawConnection;
import io.helidon.common.buffers.DataReader;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RenewingReaderTest {

  private static final class Client implements RequestStream.Client {
    @Override
    public byte[] awaitRequest() {
      return RawConnection.latin1("PUT / HTTP/1.1\r\n");
    }

    @Override
    public byte[] awaitMore() {
      return RawConnection.latin1("abc");
    }
  }

  /** Helidon's reader links all pieces that it has ever received. */
  @Test
  void aConnectionKeepsAReaderOnlyWhileThatHasUnreadBytes() {
    RenewingReader reader =
        assertInstanceOf(RenewingReader.class, new RequestStream(new Client(), _ -> {}).reader());
    DataReader first = reader.current();

    assertEquals("PUT / HTTP/1.1", reader.readLine());
    DataReader second = reader.current();
    assertEquals("abca", reader.readAsciiString(4));
    assertSame(second, reader.current());
    assertEquals("bc", reader.readAsciiString(2));

    assertNotSame(first, second);
    assertNotSame(second, reader.current());
  }

  /** A method that a new version of Helidon adds would read past the current reader. */
  @Test
  void eachMethodOfHelidonsReaderIsPassedOn() {
    assertEquals(
        List.of(),
        Stream.of(RenewingReader.class.getMethods())
            .filter(method -> method.getDeclaringClass() == DataReader.class)
            .filter(method -> !Modifier.isStatic(method.getModifiers()))
            .map(Method::getName)
            .toList());
  }
}
