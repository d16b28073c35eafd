package dev.kvorum.operator.tls;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * A Secret or a ConfigMap as it was read.
 *
 * @param files its data as text
 */
record StoredFiles(ObjectMeta metadata, Map<String, String> files) {

  static StoredFiles of(Secret secret) {
    Map<String, String> files = new TreeMap<>();
    secret
        .getData()
        .forEach(
            (name, data) ->
                files.put(
                    name,
                    data == null
                        ? ""
                        : new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8)));
    return new StoredFiles(secret.getMetadata(), files);
  }

  static StoredFiles of(ConfigMap map) {
    return new StoredFiles(map.getMetadata(), map.getData());
  }

  /** The files that have this prefix and are not empty, by the rest of their names. */
  StoredFiles withPrefix(String prefix) {
    Map<String, String> chosen = new TreeMap<>();
    files.forEach(
        (name, text) -> {
          if (name.startsWith(prefix) && !text.isEmpty()) {
            chosen.put(name.substring(prefix.length()), text);
          }
        });
    return new StoredFiles(metadata, chosen);
  }

  Map<String, String> annotations() {
    return metadata.getAnnotations();
  }

  /** Whether the operator has made it for this cluster, or for an earlier one of its name. */
  boolean isMadeFor(KVCluster cluster) {
    return metadata
        .getLabels()
        .entrySet()
        .containsAll(ObjectNames.labels(cluster.getMetadata().getName()).entrySet());
  }

  /** Leaves the data out. */
  @Override
  public String toString() {
    return "the files of " + metadata.getName();
  }
}
