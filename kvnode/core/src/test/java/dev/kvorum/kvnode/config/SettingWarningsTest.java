package dev.kvorum.kvnode.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingWarningsTest {

  /** Debian gives a machine's own name a loopback address. */
  private static final Map<String, String> NAMES = Map.of("own", "127.0.1.1", "db2", "10.0.0.2");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      emptyValue = "",
      value = {
        "join=db2 | default: host '127.0.0.1'",
        "form=own,db2 host=own | flag --host: host 'own'",
        "advertise=10.0.0.1 | default: host '127.0.0.1'",
        "host=:: advertise=typo | flag --advertise: advertise 'typo'",
        "host=:: advertise=own join=db2 | flag --advertise: advertise 'own'",
        "block-cache=64 | flag --block-cache: block-cache '64'",
        "write-buffers=0 | flag --write-buffers: write-buffers '0'",
        "form=127.0.0.1,own,::1 advertise=own | \"\"",
        "host=0.0.0.0 join=db2 advertise=10.0.0.1 | \"\"",
        "host=10.0.0.1 join=db2 block-cache=1Mi | \"\""
      })
  void aDoubtfulValueIsNamedWithItsSource(String flags, String subject) {
    Map<String, String> named =
        Stream.of(flags.split(" ", -1))
            .map(flag -> flag.split("=", -1))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    var warnings =
        new SettingWarnings(ConfigReader.read(named, Map.of()), SettingWarningsTest::resolve);
    assertEquals(subject, String.join("\n", warnings.lines()).replaceAll(" is .*", ""));
  }

  private static Optional<InetAddress> resolve(String host) {
    return Optional.of(NAMES.getOrDefault(host, host))
        .filter(text -> text.matches("[0-9.:]+"))
        .map(InetAddress::ofLiteral);
  }
}
