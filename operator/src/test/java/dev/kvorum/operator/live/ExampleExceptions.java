package dev.kvorum.operator.live;

import java.util.List;
import java.util.regex.Pattern;

/** The examples of the manual that an API server can't take, each with the reason. */
final class ExampleExceptions {

  /** The beginnings of YAML blocks that are only parsed. */
  private static final List<String> OTHER_YAML =
      List.of(
          // A node's file of settings on a server.
          "data: /",
          "tls-nodes:",
          "tracing-endpoint:",
          // The files of Prometheus and Traefik.
          "rule_files:",
          "scrape_configs:",
          "entryPoints:",
          "http:\n  routers:",
          // Parts of the objects of Argo CD and Flux, which aren't installed.
          "data:\n  resource.customizations.",
          "spec:\n  ignoreDifferences:",
          "spec:\n  wait:",
          // What the operator writes, not the reader. PruningLiveTest checks it.
          "argocd.argoproj.io/sync-options:");

  /** Parts of commands that are not run. */
  private static final List<String> NOT_RUN =
      List.of(
          // These files are the output of the reader's own cluster, not text of the manual.
          "--from-file=cluster.json",
          "apply -f orders.json",
          // They need bound volumes and a kubectl that xargs can start. SalvageByHandTest runs
          // them.
          "patch pv $(",
          "xargs -I{} kubectl patch",
          // It is for a cluster that is not formed yet. QuorumLossTest runs it.
          "delete pvc,pod -l",
          // It changes an installed operator, and the live tests allow none.
          "set env deployment/kvorum-operator");

  /** Other software's kinds are applied if the API server has their CRD. */
  private static final Pattern ABSENT_KIND =
      Pattern.compile(
          "no matches for kind \"\\w+\" in version \"(cert-manager\\.io|traefik\\.io"
              + "|gateway\\.networking\\.k8s\\.io|monitoring\\.coreos\\.com)/"
              + "|^ensure CRDs are installed first");

  private ExampleExceptions() {}

  static boolean isOtherYaml(String block) {
    return OTHER_YAML.stream().anyMatch(block::startsWith);
  }

  static boolean isNotRun(String command) {
    return NOT_RUN.stream().anyMatch(command::contains);
  }

  /** Whether kubectl has complained of nothing but other software's kinds. */
  static boolean lacksOnlyKinds(String errors) {
    List<String> lines =
        errors.lines().filter(line -> !line.contains("last-applied-configuration")).toList();
    return !lines.isEmpty() && lines.stream().allMatch(ABSENT_KIND.asPredicate());
  }
}
