package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.kube.KubeCluster;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.util.List;
import java.util.Optional;

/** Reads the settings for TLS and rights, and refuses those that only seem to protect a node. */
record SecurityConfigReader(ConfigReader settings, Optional<KubeCluster> kubernetes) {

  private static final List<String> FILES = List.of("tls-cert", "tls-key", "tls-ca");

  SecurityConfig read() {
    Optional<TlsSettings> tls = tls();
    boolean clientsNeedTls = clientsNeedTls();
    if (clientsNeedTls && tls.isEmpty()) {
      throw settings.refusal("tls-clients", "needs tls-nodes=preferred or required");
    }
    AccessMode access = access();
    if (access == AccessMode.ENFORCED
        && tls.filter(own -> own.mode() == TlsSettings.Mode.REQUIRED).isEmpty()) {
      throw settings.refusal(
          "access",
          "needs tls-nodes=required: otherwise a client that is refused reads"
              + " everything on the peer port");
    }
    return new SecurityConfig(
        tls,
        clientsNeedTls,
        settings.port("client-tls-port"),
        settings.port("admin-tls-port"),
        access);
  }

  private Optional<TlsSettings> tls() {
    return switch (settings.text("tls-nodes")) {
      case String text when SwitchText.isOff(text) -> withoutTls();
      // A plain peer port would give all rows in the clear to a client that claims to be a node.
      case "preferred" ->
          Optional.of(
              tls(clientsNeedTls() ? TlsSettings.Mode.REQUIRED : TlsSettings.Mode.PREFERRED));
      case "required" -> Optional.of(tls(TlsSettings.Mode.REQUIRED));
      default -> throw settings.wrong("tls-nodes", "off, preferred or required");
    };
  }

  private Optional<TlsSettings> withoutTls() {
    for (String file : FILES) {
      if (!settings.text(file).isBlank()) {
        throw settings.refusal(
            file, "has no effect with tls-nodes=off: set tls-nodes to preferred or required");
      }
    }
    return Optional.empty();
  }

  private TlsSettings tls(TlsSettings.Mode mode) {
    for (String file : FILES) {
      if (settings.text(file).isBlank()) {
        throw settings.refusal(
            file, "names no file, but TLS needs all of " + String.join(", ", FILES));
      }
    }
    return new TlsSettings(
        mode,
        new KeyFiles(settings.path("tls-cert"), settings.path("tls-key"), settings.path("tls-ca")),
        name(),
        settings.duration("tls-new-ca-delay"),
        settings.duration("tls-old-ca-trust"));
  }

  private String name() {
    String name = settings.text("tls-name");
    if (name.isEmpty()) {
      return kubernetes
          .map(cluster -> "%s-peers.%s.svc".formatted(cluster.name(), cluster.namespace()))
          .orElseThrow(
              () ->
                  settings.refusal(
                      "tls-name",
                      "is empty, but TLS needs the DNS name in the certificates of this cluster's"
                          + " nodes, which tells them from others of the same CA"));
    }
    if (!AllowedSites.isHostName(name)) {
      throw settings.wrong("tls-name", "a DNS name without a wildcard, as kvorum.example");
    }
    return name;
  }

  private boolean clientsNeedTls() {
    return switch (settings.text("tls-clients")) {
      case "optional" -> false;
      case "required" -> true;
      default -> throw settings.wrong("tls-clients", "optional or required");
    };
  }

  private AccessMode access() {
    return switch (settings.text("access")) {
      case "open" -> AccessMode.OPEN;
      case "observe" -> AccessMode.OBSERVE;
      case "enforced" -> AccessMode.ENFORCED;
      default -> throw settings.wrong("access", "open, observe or enforced");
    };
  }
}
