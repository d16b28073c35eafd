package dev.kvorum.kvnode.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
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

  @ParameterizedTest
  @CsvSource({
    "advertise, 10.0.0.4:9000, ''",
    "advertise, http://db1:7080, ''",
    "advertise, 'db1,db2', ''",
    "join, tcp://db1:7080, ''",
    "join, 'db 1:7080,db2', db2:7080"
  })
  void aMemberRunsWithoutAnAddressThatANewNodeRefuses(
      String name, String value, String remaining, @TempDir Path data) throws IOException {
    Map<String, String> flags = Map.of("data", data.toString(), "host", "::", name, value);
    var refusal = assertThrows(ConfigException.class, () -> ConfigReader.read(flags, Map.of()));
    Files.createFile(data.resolve("map.json"));
    NodeConfig config = ConfigReader.read(flags, Map.of());
    assertEquals("", config.advertise());
    assertEquals("[" + remaining + "]", config.join().toString());
    assertEquals(
        List.of(refusal.getMessage() + ". The node runs without the malformed address"),
        new SettingWarnings(config, SettingWarningsTest::resolve).lines());
  }

  private static Optional<InetAddress> resolve(String host) {
    return Optional.of(NAMES.getOrDefault(host, host))
        .filter(text -> text.matches("[0-9.:]+"))
        .map(InetAddress::ofLiteral);
  }
}
