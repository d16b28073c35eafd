package dev.kvorum.kvnode.config;

import static dev.kvorum.kvnode.config.SettingMistakesTest.meaning;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no",
        "On",
        "010",
        "0x1F",
        "1_000",
        "1.10",
        "1e3",
        "+1",
        ".inf",
        "12:30",
        "2026-01-02",
        "Süd"
      })
  void aValueIsTheTextThatWasTyped(String text) throws IOException {
    NodeConfig config = read("zone: %1$s\nname: %1$s\ndata: d\n".formatted(text));
    assertEquals(List.of(text, text), List.of(config.zone(), config.name()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "---\nzone: a\n",
        "zone: a\n---\n",
        "---\nzone: a\n...\n",
        "zone: a\n---\n# end\n--- {}\n",
        "%YAML 1.1\n---\nzone: a",
        "\uFEFFzone: a\r\n",
        "zone: a # east",
        "{\"zone\": \"a\"}",
        "zone: !!str a",
        "zone: &unused a",
        "zone: >-\n  a\n",
        "zone: a\nzone: 'a'",
        "zone: a\ntls-nodes: no",
        "zone: a\ntls-nodes: Off",
        "zone: a\ntls-nodes: False",
        "zone: a\nclient-port: 0x1F90",
        "zone: a\nclient-port: !!int 8080",
        "zone: a\nblock-cache: 67_108_864",
        "zone: a\nconfig: ./kvorum.yaml"
      })
  void harmlessNotationsMeanTheSame(String text) throws IOException {
    assertEquals(meaning(read("zone: a")), meaning(read(text)));
  }

  @Test
  void anAliasHasTheValueOfItsAnchor() throws IOException {
    assertEquals("east", read("name: &place east\nzone: *place").zone());
  }

  @Test
  void aLeadingZeroDoesNotMeanOctal() throws IOException {
    assertEquals(10, read("ordinal: 010").ordinal().orElseThrow());
  }

  @Test
  void listsMayBeYamlLists() throws IOException {
    assertEquals(
        meaning(read("form: 127.0.0.1:7185,127.0.0.1:7186")),
        meaning(read("form:\n  - 127.0.0.1:7185\n  - 127.0.0.1:7186")));
    assertEquals(
        meaning(read("join: a:1,no\nallowed-origins: '*'")),
        meaning(read("join: [a:1, no]\nallowed-origins: ['*']\nallowed-hosts: []")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "---;zone: a;---;access: enforced | line 4: a second document",
        "zone: a;---;---;access: enforced | line 4: a second document",
        "zone: a;...;access: enforced | line 3: ",
        "{zone: a};access: enforced | line 2: ",
        "sync: always;zone: a;sync: never | line 3: 'sync' is given twice",
        "name: a;zone: !env ZONE | line 2: 'zone' has the unsupported tag !env",
        "zone: !!binary YQ== | line 1: 'zone' has the unsupported tag !!binary",
        "join: !env [A, b] | line 1: 'join' has the unsupported tag !env",
        "zone: *east | line 1: it can't be read as YAML: found undefined alias",
        "zone: null | line 1: 'zone' must have exactly one value",
        "zone: [a, b] | line 1: 'zone' must have exactly one value",
        "join: &self [a, *self] | line 1: 'join' must have exactly one value in each item",
        "[a]: b | line 1: the file must have lines",
        "<<: {zone: a} | line 1: '<<'",
        "config: secure.yaml | line 1: config 'secure.yaml' is not read",
        "zone: a;sync: no | line 2: sync 'no' is not always"
      })
  void aRefusalNamesItsLine(String lines, String expected) {
    String message =
        assertThrows(ConfigException.class, () -> read(lines.replace(';', '\n'))).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void anotherEncodingIsRefusedWithTheRemedy() {
    var refused =
        assertThrows(
            ConfigException.class, () -> read("zone: a".getBytes(StandardCharsets.UTF_16)));
    assertTrue(refused.getMessage().endsWith("save it as UTF-8"), refused::getMessage);
  }

  @Test
  void aNodeDoesNotStartEmptyBesideTheDirectoryThatAnOlderVersionUsed() throws IOException {
    var file = new ConfigFile(Path.of("kvorum.yaml"), "data: 010");
    Setting data = file.settings().get("data");
    MisreadDataPath.check(file, data, folder);
    Files.createFile(Files.createDirectory(folder.resolve("8")).resolve("node.json"));
    var refused =
        assertThrows(ConfigException.class, () -> MisreadDataPath.check(file, data, folder));
    assertTrue(refused.getMessage().contains("read 'data' as '8'"), refused::getMessage);
    MisreadDataPath.check(new ConfigFile(file.path(), "data: '010'"), data, folder);
    Files.move(folder.resolve("8"), folder.resolve("010"));
    MisreadDataPath.check(file, data, folder);
  }

  private NodeConfig read(String text) throws IOException {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private NodeConfig read(byte[] content) throws IOException {
    Path file = Files.write(folder.resolve("kvorum.yaml"), content);
    return ConfigReader.read(Map.of("config", file.toString()), Map.of());
  }
}
