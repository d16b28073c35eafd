package dev.kvorum.operator.user;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user's Secret as it was read. It has the keys {@code token} and {@code header}, the latter for
 * {@code curl -H}. Methods throw {@code KubernetesClientException} as the client does.
 */
final class TokenSecret {

  private static final Pattern TOKEN = Pattern.compile("kvt_([0-9a-f]{12})_\\S+");

  private final KubernetesClient client;
  private final KVUser user;
  private Optional<Secret> stored;

  private TokenSecret(KubernetesClient client, KVUser user, Optional<Secret> stored) {
    this.client = client;
    this.user = user;
    this.stored = stored;
  }

  static TokenSecret read(KubernetesClient client, KVUser user) {
    var secrets = client.secrets().inNamespace(user.getMetadata().getNamespace());
    return new TokenSecret(client, user, Optional.ofNullable(secrets.withName(name(user)).get()));
  }

  static String name(KVUser user) {
    return ObjectNames.userSecret(user.getSpec().cluster(), user.user());
  }

  boolean isForeign() {
    return stored
        .filter(secret -> !secret.hasOwnerReferenceFor(user.getMetadata().getUid()))
        .isPresent();
  }

  /** Empty if the Secret is missing, or doesn't have a token in both keys. */
  Optional<String> tokenId() {
    Map<String, String> data = stored.map(Secret::getData).orElse(Map.of());
    String token =
        new String(
            Base64.getDecoder().decode(Optional.ofNullable(data.get("token")).orElse("")),
            StandardCharsets.UTF_8);
    Matcher parts = TOKEN.matcher(token);
    return parts.matches() && data.entrySet().containsAll(data(token).entrySet())
        ? Optional.of(parts.group(1))
        : Optional.empty();
  }

  /**
   * Fails if the API server would refuse a write. A token is shown only once, so none is made that
   * can't be stored.
   */
  void checkWritable() {
    write("", true);
  }

  /** Fails if the Secret has appeared or changed since it was read. */
  void write(String token) {
    stored = Optional.of(write(token, false));
  }

  private Secret write(String token, boolean dryRun) {
    var resource = client.resource(secret(token)).dryRun(dryRun);
    if (stored.isEmpty()) {
      return resource.create();
    }
    var version = Map.of("resourceVersion", stored.get().getMetadata().getResourceVersion());
    return resource.patch(
        PatchContext.of(PatchType.JSON_MERGE),
        Serialization.asJson(Map.of("metadata", version, "data", data(token))));
  }

  private Secret secret(String token) {
    return new SecretBuilder()
        .withNewMetadata()
        .withName(name(user))
        .withNamespace(user.getMetadata().getNamespace())
        .withLabels(ObjectNames.commonLabels(user.getSpec().cluster()))
        .addToLabels("app.kubernetes.io/managed-by", ObjectNames.OPERATOR)
        .withOwnerReferences(ObjectNames.owner(user))
        .endMetadata()
        .withData(data(token))
        .build();
  }

  private static Map<String, String> data(String token) {
    return Map.of("token", base64(token), "header", base64("Authorization: Bearer " + token));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
