package dev.kvorum.operator.e2e;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** A KVUser of a test's cluster, and single requests through the ingress. */
record TestUser(TestCluster cluster, String name) {

  static final String WRITER = "{keyspace: default, may: [read, write]}";

  private static final int TIMEOUT_MILLIS = 30_000;

  /** Creates the resource, and waits for its token. */
  static TestUser create(TestCluster cluster, String name, String grant) {
    KVUser resource =
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVUser
            metadata: {name: %s, namespace: %s}
            spec: {cluster: %s, grants: [%s]}
            """
                .formatted(name, cluster.namespace(), TestCluster.NAME, grant),
            KVUser.class);
    cluster.client().resource(resource).create();
    TestUser user = new TestUser(cluster, name);
    user.awaitTokenOtherThan("");
    return user;
  }

  Resource<KVUser> resource() {
    return cluster.client().resources(KVUser.class).inNamespace(cluster.namespace()).withName(name);
  }

  Resource<Secret> secret() {
    return cluster.secret(ObjectNames.userSecret(TestCluster.NAME, name));
  }

  String token() {
    return stored().orElseThrow();
  }

  String awaitTokenOtherThan(String former) {
    return Await.found(
        "user " + name + " has a new token", () -> stored().filter(token -> !token.equals(former)));
  }

  private Optional<String> stored() {
    return Optional.ofNullable(secret().get())
        .map(secret -> Base64.getDecoder().decode(secret.getData().get("token")))
        .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  Duration awaitRefusalOf(String token) {
    return Await.until(
        "the former token of " + name + " is refused",
        Await.LONG,
        () ->
            Optional.of(status(token, "GET", "/kv/default/orders/1"))
                .filter(status -> status != 401)
                .map(status -> "HTTP " + status));
  }

  /** The status of a request without a body. The JDK's client may not set {@code Host}. */
  int status(String token, String method, String path) {
    URI ingress = cluster.settings().ingress();
    try (Socket socket =
        new Socket(ingress.getHost(), ingress.getPort() < 0 ? 80 : ingress.getPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      String request =
          "%s %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
              .formatted(method, path, cluster.host(), token);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return Integer.parseInt(answer.split(" ")[1]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
