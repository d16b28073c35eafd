package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.text.NameSuggestion;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All settings of a node with their defaults, the most used ones first. */
final class Settings {

  static final Map<String, String> ALL = all();

  static final int PORT_MAX = 65_535;

  /** The file may give these as YAML lists. */
  static final Set<String> LISTS = Set.of("join", "form", "allowed-hosts", "allowed-origins");

  /** The file may give these as YAML numbers, such as {@code 64_000_000}. */
  static final Set<String> NUMBERS =
      Set.of(
          "form-shards",
          "form-replication-factor",
          "ordinal",
          "client-port",
          "admin-port",
          "peer-port",
          "client-tls-port",
          "admin-tls-port",
          "replica-threads",
          "background-rate",
          "block-cache",
          "write-buffers");

  private Settings() {}

  /** The setting whose name is closest to an unknown one. */
  static Optional<String> closest(String wrong) {
    return NameSuggestion.closest(wrong, ALL.keySet());
  }

  private static Map<String, String> all() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("config", "kvorum.yaml");
    all.put("data", "data");
    all.put("cluster-file", "");
    all.put("join", "");
    all.put("form", "");
    all.put("form-shards", "4");
    all.put("form-engine", "rocksdb");
    all.put("form-replication-factor", "");
    all.put("discovery", "static");
    all.put("cluster-name", "");
    all.put("namespace", "");
    all.put("name", "");
    all.put("ordinal", "");
    all.put("zone", "");
    all.put("host", "127.0.0.1");
    all.put("client-port", "8080");
    all.put("admin-port", "9080");
    all.put("peer-port", "7080");
    all.put("advertise", "");
    all.put("tls-nodes", "off");
    all.put("tls-clients", "optional");
    all.put("tls-cert", "");
    all.put("tls-key", "");
    all.put("tls-ca", "");
    all.put("tls-name", "");
    all.put("tls-new-ca-delay", "10m");
    all.put("tls-old-ca-trust", "24h");
    all.put("client-tls-port", "8443");
    all.put("admin-tls-port", "9443");
    all.put("access", "open");
    all.put("sync", "always");
    all.put("sync-interval", "100ms");
    all.put("request-timeout", "5s");
    all.put("drain-timeout", "10s");
    all.put("idle-timeout", "65m");
    all.put("allowed-hosts", "");
    all.put("allowed-origins", "");
    all.put("dead-after", "60s");
    all.put("finish-upgrade-after", "24h");
    all.put("upgrade-without", "");
    all.put("sweep-interval", "1h");
    all.put("compare-interval", "24h");
    all.put("outage-limit", "45d");
    all.put("auto-repair", "on");
    all.put("background-rate", "auto");
    all.put("slow-request", "500ms");
    all.put("tracing-endpoint", "");
    all.put("tracing-ratio", "0");
    all.put("warm-up", "auto");
    all.put("replica-threads", "auto");
    all.put("block-cache", "64Mi");
    all.put("write-buffers", "64Mi");
    return Collections.unmodifiableMap(all);
  }
}
