package dev.kvorum.kvnode.cli.lock;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * The environment in which {@code kv} was called, before the launcher and its shell changed it.
 *
 * <p>The launcher saves it as base64 of {@code NAME=VALUE\0...}, in numbered parts, because Linux
 * limits a variable to 128 KiB.
 */
final class CallerEnvironment {

  private static final String PART = "KV_CALLER_ENVIRONMENT_";

  private CallerEnvironment() {}

  /** Changes the environment of a {@link ProcessBuilder} back, if a launcher has saved one. */
  static void restore(Map<String, String> environment) {
    if (!environment.containsKey(PART + 0)) {
      return;
    }
    Map<String, String> saved = decode(environment);
    // An entry that stays keeps its bytes, even if they are no text in this locale.
    environment.entrySet().removeIf(entry -> !saved.remove(entry.getKey(), entry.getValue()));
    environment.putAll(saved);
  }

  private static Map<String, String> decode(Map<String, String> environment) {
    var base64 = new StringBuilder();
    for (int i = 0; environment.containsKey(PART + i); i++) {
      base64.append(environment.get(PART + i));
    }
    byte[] bytes = Base64.getMimeDecoder().decode(base64.toString());
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding"));
    Map<String, String> saved = new HashMap<>();
    for (String entry : new String(bytes, charset).split("\0")) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        saved.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return saved;
  }
}
