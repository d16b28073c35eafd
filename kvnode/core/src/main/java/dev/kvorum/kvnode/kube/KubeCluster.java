package dev.kvorum.kvnode.kube;

/**
 * The names of a cluster's Kubernetes objects, as the operator creates them.
 *
 * @param namespace the node's own, the only one that it reads
 * @param name the {@code KVCluster}'s
 */
public record KubeCluster(String namespace, String name) {

  /** Valid as a namespace and as a label value. */
  public static final String NAME = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

  static final String RECORD_KEY = "cluster.json";

  /** Selects the pods that run nodes. */
  String podSelector() {
    return "kvorum.dev/cluster=" + name + ",app.kubernetes.io/component=node";
  }

  /** The ConfigMap with the bootstrap record. */
  String recordName() {
    return name + "-bootstrap";
  }

  /** The headless Service, which resolves to the addresses of all pods, ready or not. */
  String peersHost() {
    return name + "-peers." + namespace + ".svc";
  }
}
