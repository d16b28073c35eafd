package dev.kvorum.operator.model;

import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.util.Map;
import java.util.TreeMap;

/** Names, labels and annotations of a cluster's objects. */
public final class ObjectNames {

  /** The name of the manager of objects and their fields. */
  public static final String OPERATOR = "kvorum-operator";

  public static final String CLUSTER_LABEL = "kvorum.dev/cluster";

  /** On the copier of a standby: the cluster of the same namespace that it reads from. */
  public static final String SOURCE_LABEL = "kvorum.dev/source-cluster";

  public static final String TEMPLATE_LABEL = "kvorum.dev/template";

  /** The journal at the bootstrap record: the replicas of the StatefulSet. */
  public static final String NODES_ANNOTATION = "kvorum.dev/nodes";

  /** The journal at the bootstrap record: the ordinal that the operator drains. */
  public static final String DRAINING_ANNOTATION = "kvorum.dev/draining";

  /** On the bootstrap record: the cluster's feature level, for times when no node answers. */
  public static final String LEVEL_ANNOTATION = "kvorum.dev/feature-level";

  /** The node's container in its pod. */
  public static final String CONTAINER = "kvnode";

  /** At the bootstrap record of a cluster that was created to spread over zones. */
  public static final String ZONES_ANNOTATION = "kvorum.dev/zones";

  /** The journal at the bootstrap record: the id of the backup that the cluster begins with. */
  public static final String BACKUP_ANNOTATION = "kvorum.dev/initial-backup";

  /** The journal at the bootstrap record: the part of the spec for which that backup was chosen. */
  public static final String SOURCE_ANNOTATION = "kvorum.dev/initial-source";

  /** The journal at the bootstrap record: present until that backup is restored. */
  public static final String AWAITS_RESTORE_ANNOTATION = "kvorum.dev/awaits-restore";

  public static final String RECORD_KEY = "cluster.json";
  public static final int CLIENT_PORT = 8080;
  public static final int ADMIN_PORT = 9080;
  public static final int PEER_PORT = 7080;
  public static final int CLIENT_TLS_PORT = 8443;
  public static final int ADMIN_TLS_PORT = 9443;

  /** The keys of a Secret with a certificate, as Kubernetes and cert-manager name them. */
  public static final String CERTIFICATE_KEY = "tls.crt";

  public static final String PRIVATE_KEY = "tls.key";
  public static final String CA_KEY = "ca.crt";

  /** The note of the tokens that the operator has made for KVUsers. It revokes no others. */
  public static final String TOKEN_NOTE = "kvorum-operator: KVUser";

  /** The name of the clients' TLS port. Some ingress controllers choose the protocol by it. */
  static final String HTTPS = "https";

  static final String ADMIN_HTTPS = "https-admin";

  private static final String VOLUME = "data";

  private ObjectNames() {}

  public static String peers(String cluster) {
    return cluster + "-peers";
  }

  public static String adminService(String cluster) {
    return cluster + "-admin";
  }

  public static String record(String cluster) {
    return cluster + "-bootstrap";
  }

  /** The KVRestore of {@code spec.restoreFrom}, and the name of its record in the cluster. */
  public static String initialRestore(String cluster) {
    return cluster + "-initial";
  }

  public static String view(String cluster) {
    return cluster + "-view";
  }

  public static String caSecret(String cluster) {
    return cluster + "-ca";
  }

  public static String tlsSecret(String cluster) {
    return cluster + "-tls";
  }

  public static String trust(String cluster) {
    return cluster + "-trust";
  }

  public static String userSecret(String cluster, String user) {
    return cluster + "-user-" + user;
  }

  /** The DNS name that makes a certificate that of this cluster's nodes. */
  public static String tlsName(KVCluster cluster) {
    var metadata = cluster.getMetadata();
    return "%s.%s.svc".formatted(peers(metadata.getName()), metadata.getNamespace());
  }

  public static String pod(String cluster, int ordinal) {
    return cluster + "-" + ordinal;
  }

  public static String claim(String cluster, int ordinal) {
    return VOLUME + "-" + pod(cluster, ordinal);
  }

  static String volume() {
    return VOLUME;
  }

  /** The labels that select the cluster's pods, and no others. */
  public static Map<String, String> selector(String cluster) {
    return new TreeMap<>(Map.of(CLUSTER_LABEL, cluster, "app.kubernetes.io/component", "node"));
  }

  /** The labels of all objects of a cluster, including those that users create from rbac/. */
  public static Map<String, String> commonLabels(String cluster) {
    return new TreeMap<>(
        Map.of("app.kubernetes.io/name", "kvorum", "app.kubernetes.io/instance", cluster));
  }

  public static Map<String, String> labels(String cluster) {
    Map<String, String> labels = new TreeMap<>(selector(cluster));
    labels.putAll(commonLabels(cluster));
    labels.put("app.kubernetes.io/managed-by", OPERATOR);
    return labels;
  }

  /** Metadata of an object that is deleted with the cluster's resource. */
  public static ObjectMeta owned(KVCluster cluster, String name) {
    return owned(cluster, name, Map.of(), Map.of());
  }

  /** The object's own labels and annotations win over the common ones, the operator's over both. */
  static ObjectMeta owned(
      KVCluster cluster, String name, Map<String, String> labels, Map<String, String> annotations) {
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace(cluster.getMetadata().getNamespace())
        .withLabels(new TreeMap<String, String>(cluster.getSpec().commonLabels()))
        .addToLabels(new TreeMap<>(labels))
        .addToLabels(labels(cluster.getMetadata().getName()))
        .withAnnotations(new TreeMap<String, String>(cluster.getSpec().commonAnnotations()))
        .addToAnnotations(annotations)
        .withOwnerReferences(owner(cluster))
        .build();
  }

  public static OwnerReference owner(HasMetadata resource) {
    return new OwnerReferenceBuilder()
        .withApiVersion(resource.getApiVersion())
        .withKind(resource.getKind())
        .withName(resource.getMetadata().getName())
        .withUid(resource.getMetadata().getUid())
        .withController(true)
        .build();
  }
}
