package dev.kvorum.kvnode.config;

import java.util.Locale;
import java.util.Set;

/**
 * Recognizes {@code on} and {@code off}. YAML has several words for each, and a tool that rewrites
 * the file may replace one with another.
 */
final class SwitchText {

  private SwitchText() {}

  static boolean isOn(String text) {
    return Set.of("on", "true", "yes").contains(text.toLowerCase(Locale.ROOT));
  }

  static boolean isOff(String text) {
    return Set.of("off", "false", "no").contains(text.toLowerCase(Locale.ROOT));
  }
}
