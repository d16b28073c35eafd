package dev.kvorum.kvnode.cli.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the variables are parsed. Nothing is resolved or dialed. */
class ForwardProxyTest {

  @ParameterizedTest
  @CsvSource({
    "*, https://s3.test, true",
    "'other, S3.test', https://bucket.s3.test, true",
    ".s3.test, https://s3.test, true",
    "*.test, https://s3.test, true",
    "3.test, https://s3.test, false",
    "s3.test:443, https://s3.test, true",
    "s3.test:443, https://s3.test:9000, false",
    "127.0.0.0/23, https://127.0.1.255, true",
    "127.0.0.0/23, https://127.0.2.0, false",
    "::1, https://[::1]:9000, true",
    "',(,127.0.0.0/x,::/0', https://127.0.0.1, false"
  })
  void noProxyNamesTheHostsThatAreReachedDirectly(String list, URI target, boolean isDirect) {
    assertEquals(isDirect, new NoProxyList(list).contains(target));
  }

  @ParameterizedTest
  @CsvSource({
    "proxy:3128, 3128, '', ''",
    "http://proxy/, 80, '', ''",
    "http://a%5Cb:c%40+:@%@proxy:1, 1, a\\b, c@+:@%"
  })
  void theUsualFormsAreRead(String url, int port, String user, String password) {
    assertEquals(
        Optional.of(new ForwardProxy("HTTPS_PROXY", "proxy", port, user, password)), proxy(url));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "socks5://me:secret@proxy:1",
        "https://proxy:1",
        "https://me:secret@proxy",
        "http://proxy:70000",
        "a b"
      })
  void anotherFormIsRefusedWithoutShowingIt(String url) {
    assertEquals(
        "HTTPS_PROXY is not http://host:port or http://user:password@host:port; to connect directly, add s3.test to NO_PROXY",
        assertThrows(IllegalArgumentException.class, () -> proxy(url)).getMessage());
  }

  private static Optional<ForwardProxy> proxy(String url) {
    return ForwardProxy.of(
        URI.create("https://s3.test"),
        new S3Variables(Map.of("HTTPS_PROXY", url, "HTTP_PROXY", "other:1")));
  }
}
