package dev.kvorum.kvnode.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.plugin.SalvageRun.Fate;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A salvage is encrypted as the cluster's backups are, by their key and by their bucket. */
@Tag("slow")
@Timeout(600)
class SalvageEncryptionTest {

  @Test
  void withoutTheKeyOfEncryptedBackupsItNeedsTheOptionPlain(@TempDir Path scratch) {
    var cluster = new LostCluster();
    cluster.lacksBackupKey = true;

    SalvageRun.of(cluster, scratch, "--to=s3://own")
        .assertEnded(3, "(?s)are encrypted, and the pod has no key.*add --plain")
        .assertNotPrinted("--leave-out");
    SalvageRun plain = SalvageRun.of(cluster, scratch, "--plain", "--to=s3://own");

    assertEquals(0, plain.code(), plain.output());
  }

  @ParameterizedTest
  @CsvSource({"s3://own/salvage, UTC aws:kms alias/backups", "s3://other, UTC"})
  void onlyTheOwnBucketGetsTheEncryption(String url, String values, @TempDir Path scratch) {
    var cluster = new LostCluster();
    cluster.kubernetes.merge(
        cluster.resource,
        """
        spec:
          pod: {env: [{name: TZ, value: UTC}]}
          backup: {target: {url: 's3://own/demo', serverSideEncryption: 'aws:kms', kmsKeyId: alias/backups}}
        """);
    cluster.settle();
    Set<String> seen = new HashSet<>();
    SalvageRun run =
        SalvageRun.of(
            cluster,
            scratch,
            List.of("--yes", "--to=" + url),
            "",
            (_, _) -> {
              cluster.kubernetes.all("pod").stream()
                  .map(pod -> pod.at("/spec/containers/0"))
                  .filter(container -> container.has("args"))
                  .map(
                      container -> String.join(" ", container.get("env").findValuesAsText("value")))
                  .forEach(seen::add);
              return Fate.ANSWERED;
            });
    assertEquals(0, run.code(), run.output());
    assertEquals(Set.of(values), seen);
  }
}
