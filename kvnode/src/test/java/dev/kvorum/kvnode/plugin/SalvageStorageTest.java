package dev.kvorum.kvnode.plugin;

import static dev.kvorum.kvnode.plugin.FakeNamespace.CLAIM;
import static dev.kvorum.kvnode.plugin.FakeNamespace.VOLUME;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No advice of {@code kubectl kv salvage} loses data, whatever storage the volumes have. */
@Tag("gate")
@Timeout(300)
class SalvageStorageTest {
  @TempDir Path scratch;

  private final LostCluster cluster = new LostCluster();
  private final FakeNamespace kubernetes = cluster.kubernetes;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pathPattern: '{{ .PVC.Namespace }}/{{ .PVC.Name }}/'",
        "subDir: '${pvc.metadata.namespace}/${pvc.metadata.name}'",
        "subdir: '${pvc.metadata.name}'"
      })
  void aClassThatNamesFoldersAfterClaimsIsRefused(String parameter) {
    kubernetes.merge(kubernetes.find("storageclass", "standard"), "parameters: {%s}", parameter);
    run().assertEnded(3, "StorageClass standard .*#storage-that-reuses-folders").assertNoChange();
  }

  @Test
  void onlyTheClassOfTheNewClaimsCountsAndItMayNameFoldersAfterVolumes() {
    kubernetes.merge(kubernetes.find("storageclass", "standard"), "parameters: {subDir: same}");
    kubernetes.merge(cluster.resource, "spec: {storage: {class: own}}");
    ObjectNode own = cluster.create("StorageClass", "own", "parameters: {subDir: same}");
    cluster.settle();
    run("--dry-run").assertEnded(3, "StorageClass own ");
    kubernetes.merge(own, "parameters: {subDir: '${pvc.metadata.name}-${pv.metadata.name}'}");
    run("--dry-run").assertEnded(0, "Nothing was changed");
    kubernetes.merge(own, "parameters: {subDir: null, pathPattern: 'a/{{ .PVName }}'}");
    run("--dry-run").assertEnded(0, "Nothing was changed");
  }

  @Test
  void aNewClaimThatGetsAnOldFolderCanBeDeletedWithoutErasingIt() {
    cluster.nameFolderAfter("data-demo-3");
    run().assertEnded(3, "(?s)new claims have old data.*#storage-that-reuses-folders");
    cluster.correctTheStorageAndDeleteTheNewClaims();
    run().assertEnded(0, "serves again");
    cluster.assertSalvaged();
  }

  /** The claim data-demo-1 was empty, and had volume-3. */
  @Test
  void theCleanUpSparesAnOldVolumeWhoseFolderALiveNodeUses() {
    cluster.nameFolderAfter("data-demo-1");
    run()
        .assertEnded(0, "patch pv volume-2 volume-4 volume-5 volume-6 -p")
        .assertEnded(0, "Never give .* the policy Delete.*: volume-3\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hostPath: {path: '%s'}",
        "local: {path: '%s'}",
        "nfs: {path: '%s'}",
        "csi: {volumeHandle: '%s'}",
        "csi: {volumeHandle: 'share#%1$s#%2$s', volumeAttributes: {subDir: '%1$s'}}"
      })
  void theCleanUpSparesAFolderThatHasAnotherVolumeInIt(String source) {
    place("volume-3", source, "/a b/1/");
    place("volume-4", source, "/a b/2");
    place("inside", source, "/a b/1/new");
    place("beside", source, "/a b/22");
    run().assertEnded(0, "patch pv volume-2 volume-4 volume-5 volume-6 -p");
  }

  @Test
  void theVolumeOfADeletedClaimIsRetainedBeforeItsMachineIsGivenUp() {
    ObjectNode machine = kubernetes.find("node", "machine");
    kubernetes.merge(machine, "status: null");
    kubernetes.delete(kubernetes.find(CLAIM, "data-demo-3"));
    run("--dry-run")
        .assertEnded(3, "(?s)data-demo-3.*without --dry-run")
        .assertNotPrinted("kubectl taint")
        .assertNoChange();
    run().assertEnded(3, "kubectl taint node machine");

    kubernetes.remove(kubernetes.find("pod", "demo-3")); // the effect of the taint
    kubernetes.merge(machine, LostCluster.READY);
    cluster.settle();
    run().assertEnded(0, "serves again");
    cluster.assertSalvaged();
  }

  @Test
  void aTargetOnALostMachineIsRefusedInThePlan() {
    cluster.create("PersistentVolumeClaim", "backups", "{}");
    kubernetes.merge(cluster.resource, "spec: {backup: {target: {claimName: backups}}}");
    cluster.settle();
    cluster.tie("backups", "lost");
    assertRefused("no ready machine can mount the claim backups");
    run("--claim=demo-salvage").assertEnded(0, "serves again");
    cluster.assertSalvaged();
  }

  @Test
  void aClaimThatCannotFollowTheVolumesIsRefusedInThePlan() {
    cluster.create("PersistentVolumeClaim", "local", "{}");
    cluster.settle();
    cluster.addMachine("a");
    cluster.addMachine("b");
    cluster.tie("data-demo-0", "lost");
    cluster.tie("data-demo-3", "a");
    cluster.tie("data-demo-4", "a");
    cluster.tie("local", "a");
    run("--dry-run").assertEnded(0, "Nothing was changed");
    run("--dry-run", "--claim=local").assertEnded(0, "Nothing was changed");

    cluster.tie("data-demo-4", "b");
    assertRefused("data-demo-4 .* the claim demo-salvage");
    assertRefused("data-demo-4 .* the claim local", "--claim=local");
    assertRefused("data-demo-4 .* the claim local", "--to=s3://backups", "--scratch=local");
    run("--to=s3://backups").assertEnded(3, "add --leave-out=data-demo-0 ");
  }

  @Test
  void aVolumeThatCanBeMountedAloneIsNeverCalledLost() {
    cluster.unmountable.add("demo-salvage");
    run().assertEnded(3, "data-demo-0 .* the claim demo-salvage").assertNotPrinted("--leave-out");
    assertTrue(cluster.hasAllOldClaims());
  }

  private void place(String volume, String source, String folder) {
    ObjectNode object = kubernetes.find(VOLUME, volume);
    object = object == null ? cluster.create("PersistentVolume", volume, "{}") : object;
    kubernetes.merge(object, "spec: {hostPath: null}");
    kubernetes.merge(object, "spec: {" + source + "}", folder, volume);
  }

  private void assertRefused(String pattern, String... options) {
    run(options).assertEnded(3, pattern).assertNotPrinted("--leave-out").assertNoChange();
  }

  private SalvageRun run(String... options) {
    return SalvageRun.of(cluster, scratch, options);
  }
}
