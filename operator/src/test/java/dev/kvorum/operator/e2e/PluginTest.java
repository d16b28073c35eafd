package dev.kvorum.operator.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.operator.OutOfTime;
import io.fabric8.kubernetes.api.model.AuthInfoBuilder;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kubectl kv} with a closed cluster, and after its loss. */
@OnKubernetes
@Tag("security")
class PluginTest {

  private static final Path BIN = Path.of("../kvnode/bin").toAbsolutePath();
  private static final String PASSWORD = "password-of-a-proxy";
  private static final String VALUE = "value-of-a-customer";

  private static final String CLOSED =
      """
      {'tls': {'nodes': 'Required', 'clients': 'Required'}, 'access': {'mode': 'Enforced'},
       'admin': {'namespaces': []}, 'pod': {'env': [{'name': 'PASSWORD', 'value': '%s'}]},
       'backup': {'suspend': true, 'image': '%s', 'target': {'claimName': 'demo-backups'}}}
      """;

  private static final String FOREIGN_EVENT =
      """
      apiVersion: v1
      kind: Event
      metadata: {name: of-another-cluster}
      involvedObject: {kind: Pod, name: kv-eu-0, namespace: %s}
      type: Normal
      reason: Started
      """;

  @TempDir Path home;

  private TestCluster cluster;

  /** The output has a character for each byte. */
  private record Ended(int code, String out, String err) {}

  @Test
  void verbsConsoleReportAndBackupsNeedOnlyKubectl(TestCluster given) throws Exception {
    cluster = given;
    cluster.kubectl("apply", "--filename=../manifests/41-backup-claim.yaml");
    cluster.applyAnew(CLOSED.formatted(PASSWORD, cluster.settings().backupImage()));
    cluster.awaitSettled();

    String status = kv("status");
    assertTrue(status.contains(" of 3 nodes answer"), status);
    bytesAndExitCodesPass();
    filesAreLocal();
    consoleServesAndEnds();
    reportHasNoSecret();
    viewerIsRefused();
    impersonatedViewerGetsOneErrorWithAdvice();
    backupsAreListed();
    cluster.figure("kubectl kv has served a closed cluster, and listed its backup after its loss");
  }

  private void bytesAndExitCodesPass() throws Exception {
    byte[] bytes = new byte[300_000];
    new Random(1).nextBytes(bytes);
    Path file = Files.write(home.resolve("bytes"), bytes);
    assertEquals(0, await(command("put", "a 'key' $HOME").redirectInput(file.toFile())).code());
    assertEquals(new String(bytes, ISO_8859_1), kv("get", "a 'key' $HOME"));
    assertEquals(1, await(command("get", "missing")).code());
  }

  private void filesAreLocal() throws Exception {
    Files.writeString(home.resolve("in.csv"), "key,value\nuser/1," + VALUE + "\n");
    kv("import", "in.csv");
    assertEquals("user/1\t" + VALUE + "\n", kv("scan", "--prefix", "user/"));
    kv("export", "--prefix=user/", "-o", "out.csv");
    assertTrue(Files.readString(home.resolve("out.csv")).contains("user/1," + VALUE));
    assertFalse(cluster.exec(0, "ls", "/tmp").contains("tmp."));
  }

  private void consoleServesAndEnds() throws Exception {
    Process console = command("console").start();
    List<ProcessHandle> started;
    try (var out = console.inputReader(UTF_8)) {
      String line = out.readLine();
      assertNotNull(line, Files.readString(home.resolve("err")));
      URI page = URI.create(line);
      String key = page.resolve("/kv/default/user/1").toString();
      String secret = "Authorization: Bearer " + page.getFragment().replace("secret=", "");
      assertTrue(curl(page.toString()).contains("<html"));
      assertEquals(VALUE, curl(key, "--header", secret));
      assertTrue(curl(key, "--write-out", "%{http_code}").endsWith("401"));
      assertTrue(commandsInPod().contains("--no-open"));
      started = console.descendants().toList();
    } finally {
      console.destroy();
    }
    console.waitFor();
    assertEquals(List.of(), started.stream().filter(ProcessHandle::isAlive).toList());
    Await.until(
        "the console has ended in the pod",
        Await.LONG,
        () -> Optional.of(commandsInPod()).filter(all -> all.contains("--no-open")));
  }

  private void reportHasNoSecret() throws Exception {
    String token = TestUser.create(cluster, "app", TestUser.WRITER).token();
    cluster.kubectl(
        "annotate", "kv", "kv", "kubectl.kubernetes.io/last-applied-configuration=" + token);
    cluster.kubectl(
        "create",
        "--filename="
            + Files.writeString(
                home.resolve("e.yaml"), FOREIGN_EVENT.formatted(cluster.namespace())));
    kv("report", "-o", "report.txt");
    String report = Files.readString(home.resolve("report.txt"));
    for (String part : List.of("kind: KVUser", "kind: StatefulSet", "nodes answer", "level=")) {
      assertTrue(report.contains(part), part);
    }
    for (String part : List.of("name: data-kv-0", "kind: PersistentVolumeClaim", " pod/kv-0 ")) {
      assertTrue(report.contains(part), part);
    }
    assertFalse(report.contains("kv-eu-0"));
    for (String secret : List.of(token, PASSWORD, VALUE, "PRIVATE KEY", "kind: Secret")) {
      assertFalse(report.contains(secret), secret);
    }
  }

  private void viewerIsRefused() throws Exception {
    cluster.kubectl("create", "serviceaccount", "viewer");
    cluster.kubectl("create", "role", "viewer", "--verb=get,list", "--resource=pods,kvclusters");
    String account = "--serviceaccount=" + cluster.namespace() + ":viewer";
    cluster.kubectl("create", "rolebinding", "viewer", "--role=viewer", account);
    String viewer = "--kubeconfig=" + kubeconfig(cluster.kubectl("create", "token", "viewer"));
    for (Ended refused :
        List.of(await(command("put", "k", "v", viewer)), await(command("console", viewer)))) {
      assertEquals(3, refused.code(), refused.err());
      assertTrue(refused.err().contains("cannot create resource \"pods/exec\""), refused.err());
    }
    assertTrue(kv("report", "-o", "-", viewer).contains("Forbidden"));
  }

  private void impersonatedViewerGetsOneErrorWithAdvice() throws Exception {
    cluster.kubectl("create", "rolebinding", "ann", "--clusterrole=view", "--user=ann");
    cluster.kubectl("create", "rolebinding", "ann-kv", "--role=viewer", "--user=ann");
    for (Ended refused :
        List.of(
            await(command("status", "--as", "ann")),
            await(command("backup", "list", "--as=ann")))) {
      assertEquals(3, refused.code(), refused.err());
      assertEquals(
          1,
          refused.err().lines().filter(line -> line.contains("Forbidden")).count(),
          refused.err());
      assertTrue(refused.err().contains("kubectl describe kv kv"), refused.err());
    }
    assertTrue(cluster.kubectl("describe", "kv", "kv", "--as=ann").contains("Ready"));
  }

  private Path kubeconfig(String token) throws IOException {
    Config config =
        Serialization.unmarshal(
            cluster.kubectl("config", "view", "--minify", "--flatten"), Config.class);
    config.getUsers().getFirst().setUser(new AuthInfoBuilder().withToken(token.strip()).build());
    return Files.writeString(home.resolve("viewer.yaml"), Serialization.asYaml(config));
  }

  private void backupsAreListed() throws Exception {
    cluster.kubectl("create", "job", "first", "--from=cronjob/kv-backup");
    String id =
        Await.found(
            "a backup is verified",
            () -> Optional.ofNullable(cluster.now().getStatus().backup().lastVerifiedId()));
    Command.kubectl(
        "label", "namespace", cluster.namespace(), "pod-security.kubernetes.io/enforce=restricted");
    assertTrue(kv("backup", "list").contains(id));

    cluster.kubectl("delete", "kvusers", "app");
    cluster.delete();
    String image = "--image=" + cluster.settings().backupImage();
    String json = kv("backup", "list", "--claim=demo-backups", image, "--json");
    assertEquals(id, new ObjectMapper().readTree(json).at("/0/id").asText());
    Ended wrong = await(command("backup", "list", "--claim=demo-backups", image, "--secret=none"));
    assertTrue(wrong.err().contains("secret \"none\" not found"), wrong.err());
    quotaIsMetWithLimits(image, id);
    Await.until(
        "the pods that listed backups are gone",
        Await.LONG,
        () -> Optional.of(cluster.kubectl("get", "pods")).filter(all -> all.contains("-list-")));
  }

  private void quotaIsMetWithLimits(String image, String id) throws Exception {
    cluster.kubectl("create", "quota", "cpu", "--hard=limits.cpu=4");
    Await.found(
        "the quota is in force",
        () ->
            Optional.of(cluster.kubectl("get", "quota", "cpu", "--output=jsonpath={.status.used}"))
                .filter(used -> used.contains("limits.cpu")));
    Ended refused = await(command("backup", "list", "--claim=demo-backups", image));
    assertTrue(refused.err().contains("--limits cpu="), refused.err());
    assertTrue(kv("backup", "list", "--claim=demo-backups", image, "--limits=cpu=1").contains(id));
    cluster.kubectl("delete", "quota", "cpu");
  }

  private String commandsInPod() {
    return cluster.exec(0, "sh", "-c", "cat /proc/[0-9]*/cmdline || true");
  }

  private static String curl(String... words) throws Exception {
    List<String> line = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*"));
    line.addAll(List.of(words));
    return Command.run(line);
  }

  private String kv(String... words) throws Exception {
    Ended ended = await(command(words));
    assertEquals(0, ended.code(), ended.err());
    return ended.out();
  }

  private Ended await(ProcessBuilder command) throws Exception {
    Path out = home.resolve("out");
    Process process = command.redirectOutput(out.toFile()).start();
    if (!process.waitFor(Await.LONG.toSeconds(), TimeUnit.SECONDS)) {
      process.destroy();
      throw new OutOfTime(String.join(" ", command.command()));
    }
    return new Ended(
        process.exitValue(),
        Files.readString(out, ISO_8859_1),
        Files.readString(home.resolve("err")));
  }

  private ProcessBuilder command(String... words) {
    List<String> line = new ArrayList<>(List.of("kubectl", "kv", "-n", cluster.namespace()));
    line.addAll(List.of(words));
    var builder = new ProcessBuilder(line).directory(home.toFile());
    builder.environment().put("PATH", BIN + ":" + System.getenv("PATH"));
    return builder.redirectError(home.resolve("err").toFile());
  }
}
