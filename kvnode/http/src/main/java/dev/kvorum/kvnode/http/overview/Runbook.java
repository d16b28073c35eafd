package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.text.ShellWord;

/**
 * The steps and commands that depend on where the cluster runs. Pure.
 *
 * @param self the node that answers
 */
record Runbook(Deployment deployment, OverviewNode self) {

  /** The name of a node that was never heard. The map has none until the node has told it. */
  static String likelyName(Deployment deployment, NodeInfo node) {
    if (!node.name().isEmpty()) {
      return node.name();
    }
    return switch (deployment) {
      case Deployment.Kubernetes kubernetes -> kubernetes.cluster() + "-" + node.ordinal();
      case Deployment.Local local -> "node" + number(local, node);
      case Deployment.Servers _ -> node.label();
    };
  }

  Step bringBack(OverviewNode node) {
    String name = node.name();
    return switch (deployment) {
      case Deployment.Kubernetes kubernetes ->
          Step.of(
              "Find out why the pod " + name + " doesn't answer.",
              kubectl(kubernetes, "describe pod " + ShellWord.quoted(name)));
      case Deployment.Local local ->
          Step.of(
              "Start " + name + ". If it is paused, use resume in place of start.",
              "kv local start %d --data %s"
                  .formatted(number(local, node.info()), ShellWord.quoted(local.folder())));
      case Deployment.Servers _ ->
          Step.of(
              "Start %s at %s with its disk. If it runs, check its log and the network."
                  .formatted(name, node.info().address()),
              kv("nodes list"));
    };
  }

  Step readLog(String text, OverviewNode node) {
    return switch (deployment) {
      case Deployment.Kubernetes kubernetes ->
          Step.of(text, kubectl(kubernetes, "logs --tail=50 " + ShellWord.quoted(node.name())));
      case Deployment.Local local ->
          Step.of(
              text,
              "tail -n 50 "
                  + ShellWord.quoted(local.folder() + "/" + node.name() + "/log/node.log"));
      case Deployment.Servers _ -> Step.of(text);
    };
  }

  /** A step for which Kubernetes has a field in the cluster's resource. */
  Step edit(String text) {
    return onResource(text, "edit");
  }

  /** A step for which Kubernetes has a condition in the cluster's resource. */
  Step describe(String text) {
    return onResource(text, "describe");
  }

  /** A command of {@code kv} that reaches this cluster, and no other. */
  String kv(String arguments) {
    return String.join(" ", beforeKvArguments(), arguments, afterKvArguments()).strip();
  }

  /** As {@link #kv}, for a command that may write a file, which must not be in a pod. */
  String kvWithFiles(String arguments) {
    return deployment instanceof Deployment.Kubernetes kubernetes
        ? "kubectl kv %s -n %s --cluster %s"
            .formatted(arguments, kubernetes.namespace(), kubernetes.cluster())
        : kv(arguments);
  }

  String beforeKvArguments() {
    return deployment instanceof Deployment.Kubernetes kubernetes
        ? kubectl(kubernetes, "exec " + ShellWord.quoted(self.name()) + " -- kv")
        : "kv";
  }

  String afterKvArguments() {
    return deployment
        .reachableAdmin()
        .map(admin -> "--admin " + ShellWord.quoted(adminUrl(self.info(), admin)))
        .orElse("");
  }

  static String adminUrl(NodeInfo node, Deployment.AdminPort admin) {
    return admin.scheme() + "://" + new PeerAddress(address(node).host(), admin.port());
  }

  private Step onResource(String text, String verb) {
    return deployment instanceof Deployment.Kubernetes kubernetes
        ? Step.of(text, kubectl(kubernetes, verb + " kv " + kubernetes.cluster()))
        : Step.of(text);
  }

  private static String kubectl(Deployment.Kubernetes kubernetes, String arguments) {
    return "kubectl -n " + kubernetes.namespace() + " " + arguments;
  }

  private static int number(Deployment.Local local, NodeInfo node) {
    return address(node).port() - local.firstPeerPort() + 1;
  }

  private static PeerAddress address(NodeInfo node) {
    return PeerAddress.parse(node.address()).orElseGet(() -> new PeerAddress(node.address(), 0));
  }
}
