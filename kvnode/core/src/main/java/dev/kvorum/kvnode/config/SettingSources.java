package dev.kvorum.kvnode.config;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The text of each setting as the user has written it, and where that was. */
public record SettingSources(Map<String, Setting> given) {

  /** The default, if the user has not set it. */
  String text(String name) {
    return setting(name).value();
  }

  /** The flag, the variable or the line of the file that has set it, or "default". */
  public String of(String name) {
    return setting(name).source();
  }

  /** The subject of a message about a setting, such as {@code flag --host: host 'db1'}. */
  public String describe(String name) {
    return "%s: %s '%s'".formatted(of(name), name, text(name));
  }

  /** For a failure that any of these settings may have caused. */
  public String describeAll(String... names) {
    return Stream.of(names).map(this::describe).collect(Collectors.joining("; "));
  }

  private Setting setting(String name) {
    return Optional.ofNullable(given.get(name))
        .orElseGet(() -> new Setting(Objects.requireNonNull(Settings.ALL.get(name)), "default"));
  }
}
