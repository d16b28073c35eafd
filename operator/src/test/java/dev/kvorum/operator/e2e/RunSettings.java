package dev.kvorum.operator.e2e;

import dev.kvorum.operator.api.OperatorVersion;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings of a run, each as {@code -De2e.ingress=…} or {@code E2E_INGRESS=…}.
 *
 * @param ingress the ingress controller's address; each cluster has its own host there
 * @param nodeImage of the nodes
 * @param otherNodeImage the same image by another tag, for rolling updates
 * @param releasedNodeImage of the last release, to upgrade from; empty if the machines lack it
 * @param olderNodeImage of the last release below the floor; empty if the machines lack it
 * @param operatorImage of the operator, unless one runs already
 * @param otherOperatorImage the same image by another tag
 * @param chaosImage of the chaos job
 * @param backupImage of the Jobs for backups
 * @param hostAddress of this machine, which pods reach; empty: none
 * @param captureInterface where tcpdump sees the traffic between machines; empty: nowhere
 * @param isLong whether suites run in their long forms instead of a few minutes
 */
record RunSettings(
    URI ingress,
    String nodeImage,
    String otherNodeImage,
    String releasedNodeImage,
    String olderNodeImage,
    String operatorImage,
    String otherOperatorImage,
    String chaosImage,
    String backupImage,
    String hostAddress,
    String captureInterface,
    boolean isLong) {

  /** An image that doesn't exist. Pulls fail at once, since nothing listens on this local port. */
  static final String NO_IMAGE = "127.0.0.1:1/kvorum/no-such-image:1";

  static RunSettings given() {
    return new RunSettings(
        URI.create(setting("ingress", "http://127.0.0.1")),
        setting("kvnode.image", "docker.io/kvorum/kvnode:" + OperatorVersion.NUMBER),
        setting("kvnode.image.other", "docker.io/kvorum/kvnode:other"),
        setting("kvnode.image.released", ""),
        setting("kvnode.image.older", ""),
        setting("operator.image", "docker.io/kvorum/operator:" + OperatorVersion.NUMBER),
        setting("operator.image.other", "docker.io/kvorum/operator:other"),
        setting("chaos.image", "docker.io/kvorum/chaos:" + OperatorVersion.NUMBER),
        setting("backup.image", "docker.io/kvorum/backup:" + OperatorVersion.NUMBER),
        setting("host", ""),
        setting("capture", ""),
        !setting("long", "").isEmpty());
  }

  /** The total request rate. A short run leaves half of a small machine to the nodes. */
  int perSecond() {
    return isLong ? 400 : 100;
  }

  /** How often each change is repeated while the same clients go on. */
  int rounds() {
    return isLong ? 5 : 1;
  }

  private static String setting(String name, String byDefault) {
    return Optional.ofNullable(System.getProperty("e2e." + name))
        .or(
            () ->
                Optional.ofNullable(
                    System.getenv("E2E_" + name.toUpperCase(Locale.ROOT).replace('.', '_'))))
        .filter(value -> !value.isEmpty())
        .orElse(byDefault);
  }
}
