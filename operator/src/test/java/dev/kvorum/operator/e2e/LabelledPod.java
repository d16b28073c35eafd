package dev.kvorum.operator.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;

/** A pod that the NetworkPolicy lets reach the admin ports. It has the CAs, and no credential. */
final class LabelledPod {

  private static final String NAME = "labelled";

  private final TestCluster cluster;

  private LabelledPod(TestCluster cluster) {
    this.cluster = cluster;
  }

  static LabelledPod start(TestCluster cluster) {
    String yaml =
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, namespace: %2$s, labels: {kvorum.dev/admin: "true"}}
        spec:
          terminationGracePeriodSeconds: 0
          containers:
          - name: shell
            image: %3$s
            command: [sleep, "3600"]
            env:
            - {name: KVORUM_ADMIN, value: "https://kv-0.kv-peers.%2$s.svc:9443"}
            - {name: KVORUM_ENDPOINTS, value: "https://kv.%2$s.svc:8443"}
            - {name: KVORUM_CA, value: /trust/ca.crt}
            volumeMounts: [{name: trust, mountPath: /trust}]
          volumes: [{name: trust, configMap: {name: kv-trust}}]
        """
            .formatted(NAME, cluster.namespace(), cluster.settings().nodeImage());
    cluster.client().resource(Serialization.unmarshal(yaml, Pod.class)).create();
    cluster.kubectl("wait", "--for=condition=Ready", "pod/" + NAME, "--timeout=10m");
    return new LabelledPod(cluster);
  }

  /** The script that prints the response to a plain request. */
  static String request(String host, int port, String methodAndPath) {
    return ("exec 3<>/dev/tcp/%s/%d; printf '%s HTTP/1.1\\r\\nHost: localhost\\r\\n"
            + "Content-Length: 0\\r\\nConnection: close\\r\\n\\r\\n' >&3; cat <&3")
        .formatted(host, port, methodAndPath);
  }

  /** The status of a plain request to the first node. */
  int status(int port, String methodAndPath) {
    return Integer.parseInt(run(request("kv-0.kv-peers", port, methodAndPath)).split(" ")[1]);
  }

  /** The output of {@code kv} over TLS, after a line with its exit code. */
  String kv(String words) {
    return run("said=$(kv " + words + " 2>&1); echo \"exit $?\"; echo \"$said\"");
  }

  private String run(String script) {
    return cluster.kubectl("exec", NAME, "--", "bash", "-c", script);
  }
}
