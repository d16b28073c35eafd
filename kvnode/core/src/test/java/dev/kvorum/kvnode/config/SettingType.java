package dev.kvorum.kvnode.config;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The types of settings, with valid values and the mistakes that people and tools make in them. */
public enum SettingType {
  /** Any text is valid, so only the machine can refuse one. */
  PATH("(?s).+", "data cluster-file tls-cert tls-key tls-ca", "/srv/kvorum"),
  TEXT("(?s).*", "name zone", "east", "Süd".repeat(100)),
  HOST(
      "(?i)db[\\w.]+|127\\.0\\.0\\.(0|1s)|::(1:)?\\d{1,4}",
      "host advertise",
      "127.0.0.1",
      "::1",
      "db1"),
  ADDRESSES(
      "(?i)((db[\\w.]+|127\\.0\\.0\\.(0|1s?)|\\[::\\d+])(:\\d+)?|::[\\d:]+)(,.*)?",
      "join form",
      "127.0.0.1",
      "[::1]:7081",
      "::1",
      "db1:7081,db2"),
  PORT("\\d+", "client-port admin-port peer-port client-tls-port admin-tls-port", "7181"),
  NUMBER("\\d+", "form-shards form-replication-factor ordinal replica-threads", "1"),
  NUMBERS("\\d+(,\\d+)*", "upgrade-without", "2", "3,4"),
  DURATION(
      "\\d+ms",
      "sync-interval request-timeout drain-timeout idle-timeout dead-after sweep-interval"
          + " slow-request tls-new-ca-delay tls-old-ca-trust",
      "1ms",
      "24h"),
  LONG_DURATION("\\d+[md]", "finish-upgrade-after outage-limit", "1m", "365d"),
  INTERVAL("\\d+m", "compare-interval", "1m", "off"),
  WARM_UP("\\d+s", "warm-up", "20s", "auto", "off"),
  SIZE("\\d+([MT]i)?", "block-cache write-buffers background-rate", "64Mi", "8388607Ti"),
  RATIO("0|0\\.\\d+", "tracing-ratio", "0.00001", "1"),
  SWITCH("", "auto-repair", "on", "off"),
  TLS_MODE("", "tls-nodes", "off"),
  TLS_CLIENTS("", "tls-clients", "optional"),
  ACCESS("", "access", "observe"),
  SYNC("", "sync", "interval", "never"),
  ENGINE("", "form-engine", "lmdb"),
  DISCOVERY("", "discovery", "static"),
  NAME("(?i)shops?(\\.0)?", "cluster-name namespace tls-name", "shop"),
  NAMES("(?i)shops?(\\.0)?(,shop)?", "allowed-hosts", "shop"),
  ORIGINS("\\*(,\\*)?|http://app(s|\\.0|:\\d+|,http://app)?", "allowed-origins", "http://app", "*"),
  URL("http://collector:\\d+(/24)?", "tracing-endpoint", "http://collector:4318");

  private final String otherValues;
  private final String settings;
  private final String samples;

  /**
   * @param otherValues a pattern for the variations that are valid, but mean something else
   */
  SettingType(String otherValues, String settings, String... samples) {
    this.otherValues = otherValues;
    this.settings = settings;
    this.samples = String.join(" ", samples);
  }

  public List<String> settings() {
    return List.of(settings.split(" ", -1));
  }

  public List<String> samples() {
    return List.of(samples.split(" ", -1));
  }

  boolean isOtherValue(String text) {
    return !text.isEmpty() && text.matches(otherValues);
  }

  /** Malformed and nearly right forms of a valid value. */
  public static List<String> variations(String value) {
    Stream<String> surrounded =
        Stream.of(
                "%s:7080",
                "%s:1",
                "%s:",
                "[%s]:7080",
                "http://%s",
                "tcp://%s:7080",
                "%s/24",
                "[%s]",
                "[%s",
                "%s]",
                "\"%s\"",
                "'%s'",
                "\"%s",
                "%ss",
                "%s MB",
                "%s.0",
                "-%s",
                "%s,%<s",
                "%s %<s",
                "%s;%<s",
                " %s ",
                "%s\r",
                "${%s}")
            .map(form -> String.format(form, value));
    Stream<String> changed =
        Stream.of(
            "",
            value.toUpperCase(Locale.ROOT),
            value.replaceFirst("(?<=\\d)[A-Za-z]+$", ""),
            value.replaceFirst("\\d+(?=\\D*$)", "0"),
            value.replaceFirst("\\d+(?=\\D*$)", "256"),
            value.replaceFirst("\\d+(?=\\D*$)", "9".repeat(20)));
    return Stream.concat(surrounded, changed).filter(text -> !text.equals(value)).toList();
  }
}
