package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.text.TildePath;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Says where a setting was set, for a valid value that fails only when the node uses it. */
public final class SettingSources {

  private final Map<String, String> flags;
  private final Map<String, String> environment;
  private final Map<String, Setting> ofFile;

  /** Takes the arguments that {@link ConfigReader#read} has accepted. */
  public SettingSources(Map<String, String> flags, Map<String, String> environment) {
    this.flags = flags;
    this.environment = environment;
    String file =
        Optional.ofNullable(flags.get("config"))
            .or(() -> Optional.ofNullable(environment.get(variable("config"))))
            .orElseGet(() -> Settings.ALL.get("config"));
    ofFile =
        TildePath.expand(file, environment)
            .filter(Files::isRegularFile) // a pipe can be read only once
            .map(path -> ConfigFile.read(path).settings())
            .orElse(Map.of());
  }

  /** The flag, the variable, the line of the file, or "default". */
  public String of(String name) {
    if (flags.containsKey(name)) {
      return "flag --" + name;
    }
    if (environment.containsKey(variable(name))) {
      return "environment " + variable(name);
    }
    return Optional.ofNullable(ofFile.get(name)).map(Setting::source).orElse("default");
  }

  private static String variable(String name) {
    return "KVORUM_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
