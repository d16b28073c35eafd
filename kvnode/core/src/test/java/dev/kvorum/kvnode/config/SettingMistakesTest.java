package dev.kvorum.kvnode.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Gives each setting the variations of its {@link SettingType}, from each source. */
class SettingMistakesTest {

  @TempDir private Path folder;

  @Test
  void eachSettingHasAType() {
    Set<String> typed = new TreeSet<>(Set.of("config"));
    Arrays.stream(SettingType.values()).forEach(type -> typed.addAll(type.settings()));
    assertEquals(new TreeSet<>(Settings.ALL.keySet()), typed);
  }

  @ParameterizedTest
  @EnumSource
  void aVariationMeansTheSameOrIsRefusedWithItsNameAndSource(SettingType type) {
    List<String> faults = new ArrayList<>();
    for (String name : type.settings()) {
      String variable = "KVORUM_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
      for (String sample : type.samples()) {
        for (String value : SettingType.variations(sample)) {
          var given = new Given(type, name, sample, value);
          given.check(() -> flag(name, value), faults, "flag --" + name, "'" + value + "'");
          given.check(
              () -> ConfigReader.read(context(name), Map.of(variable, value)),
              faults,
              "environment " + variable,
              "'" + value + "'");
          given.check(
              () -> file(name, name + ": '" + value.replace("'", "''").strip() + "'\n"),
              faults,
              "kvorum.yaml, line 1: " + name + " '");
        }
      }
    }
    assertEquals("", String.join("\n", faults));
  }

  /** Without quotes, many variations are no YAML at all, or are lists and maps. */
  @ParameterizedTest
  @EnumSource
  void aRefusalOfALineShowsTheNameAndTheValue(SettingType type) {
    String name = type.settings().getFirst();
    for (String sample : type.samples()) {
      for (String value : SettingType.variations(sample)) {
        try {
          file(name, "# a comment\n" + name + ": " + value + "\n");
        } catch (ConfigException e) {
          String typed = value.strip().replaceAll("^[\"'\\[]|[\"'\\]]$", "");
          assertContains(e, name, typed, "kvorum.yaml, line 2");
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFileMeansTheSameAfterAToolHasRewrittenIt(SettingType type) {
    for (String name : type.settings()) {
      for (String sample : type.samples()) {
        Object parsed = new Yaml().load(sample.matches("[*:\\[].*") ? "'" + sample + "'" : sample);
        for (var style : DumperOptions.FlowStyle.values()) {
          var options = new DumperOptions();
          options.setDefaultFlowStyle(style);
          String rewritten = new Yaml(options).dump(Map.of(name, parsed));
          assertEquals(meaning(flag(name, sample)), meaning(file(name, rewritten)), rewritten);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "host, [::], ::",
    "host, fe80::1%eth9, [fe80::1%eth9]",
    "host, bücher_1.example., [bücher_1.example.]",
    "advertise, 10.0.0.4:7080, 10.0.0.4",
    "advertise, [fd00::4]:7080, fd00::4",
    "advertise, 0.0.0.0, ''",
    "advertise, [::], ''",
    "join, [[::1]]:7080, ::1",
    "join, [db1]:7080, db1",
    "auto-repair, Yes, on",
    "compare-interval, No, off"
  })
  void theseSpellingsMeanTheSame(String name, String one, String other) {
    assertEquals(meaning(flag(name, other)), meaning(flag(name, one)));
  }

  @ParameterizedTest
  @CsvSource({
    "host, 8080",
    "advertise, 7080",
    "join, '10.0.0.1,7080'",
    "admin-port, 8080",
    "admin-tls-port, 7080",
    "data, ~nobody/node",
    "config, ~nobody/kvorum.yaml",
    "config, /",
    "config, ''"
  })
  void aValueThatCanNeverWorkIsRefused(String name, String value) {
    var refusal = assertThrows(ConfigException.class, () -> flag(name, value));
    assertContains(refusal, "flag --" + name, "'" + value + "'");
  }

  @ParameterizedTest
  @CsvSource({"block-cache", "write-buffers"})
  void aSizeWithoutItsUnitIsRefusedOnlyForRocksDb(String name) {
    var refusal =
        assertThrows(
            ConfigException.class,
            () -> ConfigReader.read(Map.of("form", "db1", name, "64"), Map.of()));
    assertContains(refusal, "flag --" + name, "'64'");
    ConfigReader.read(Map.of("form", "db1", "form-engine", "lmdb", name, "64"), Map.of());
  }

  private record Given(SettingType type, String name, String sample, String value) {

    void check(Supplier<NodeConfig> reading, List<String> faults, String... wordsOfRefusal) {
      try {
        List<Object> read = meaning(reading.get());
        boolean isUnset = value.isEmpty() && Settings.ALL.get(name).isEmpty();
        if (!isUnset && !type.isOtherValue(value) && !read.equals(meaning(flag(name, sample)))) {
          faults.add("%s accepts '%s'".formatted(name, value));
        }
      } catch (ConfigException e) {
        if (!Stream.of(wordsOfRefusal).allMatch(e.getMessage()::contains)) {
          faults.add("%s refuses '%s' with: %s".formatted(name, value, e.getMessage()));
        }
      }
    }
  }

  /** The other settings without which this one has no effect. */
  private static Map<String, String> context(String name) {
    Map<String, String> flags = new HashMap<>();
    if (name.startsWith("form-")) {
      flags.put("form", "db1");
    } else if (name.equals("cluster-name") || name.equals("namespace")) {
      flags.putAll(Map.of("discovery", "kubernetes", "cluster-name", "a", "namespace", "b"));
    } else if (name.contains("tls-") && !name.equals("tls-nodes")) {
      flags.put("tls-nodes", "required");
      List.of("tls-cert", "tls-key", "tls-ca", "tls-name").forEach(each -> flags.put(each, "a"));
    }
    flags.remove(name);
    return flags;
  }

  private static NodeConfig flag(String name, String value) {
    Map<String, String> flags = context(name);
    flags.put(name, value);
    return ConfigReader.read(flags, Map.of());
  }

  private NodeConfig file(String name, String text) {
    Map<String, String> flags = context(name);
    try {
      flags.put("config", Files.writeString(folder.resolve("kvorum.yaml"), text).toString());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return ConfigReader.read(flags, Map.of());
  }

  /** All that a configuration says, apart from its sources. */
  static List<Object> meaning(NodeConfig config) {
    List<Object> values = new ArrayList<>();
    for (var component : NodeConfig.class.getRecordComponents()) {
      try {
        values.add(component.getAccessor().invoke(config));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
    values.remove(config.sources());
    return values;
  }

  private static void assertContains(ConfigException refusal, String... words) {
    for (String word : words) {
      assertTrue(refusal.getMessage().contains(word), () -> refusal + " lacks " + word);
    }
  }
}
