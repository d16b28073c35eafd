package dev.kvorum.kvnode.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.plugin.FakeNamespace.Call;
import dev.kvorum.kvnode.plugin.SalvageRun.Fate;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kubectl kv salvage} stops for each decision, and survives a fault at each of its steps.
 */
@Tag("gate")
@Timeout(300)
class SalvageCommandTest {
  private static final BiFunction<Integer, Call, Fate> NO_FAULT = (_, _) -> Fate.ANSWERED;

  @TempDir Path scratch;

  private LostCluster cluster = new LostCluster();

  @Test
  void itShowsItsPlanAsksAndRestoresAllVolumes() {
    SalvageRun run = SalvageRun.of(cluster, scratch, List.of(), "demo\n", NO_FAULT);
    run.assertEnded(0, "(?s)data-demo-0 .* may have data.*data-demo-1 .* empty.*created with 3Gi");
    run.assertEnded(0, "(?s)type the name.*Warning: a warning of the restore.*patch pv volume-");
    run.assertEnded(0, "its folder stays too: .*salvage-by-hand.md#delete-the-old-volumes");
    cluster.assertSalvaged();
    assertFalse(cluster.resource.get("spec").has("restoreFrom"));
    assertChangesNothing(0, "has finished earlier", "--yes");
  }

  @Test
  void aFirstRunChangesNothingUnlessAllIsInOrder() {
    assertChangesNothing(0, "Nothing was changed", "--dry-run");
    assertChangesNothing(2, "not the cluster's name");
    assertChangesNothing(2, "no claim data-demo-9", "--yes", "--leave-out=data-demo-9");
    assertChangesNothing(2, "claim of a node", "--yes", "--claim=data-demo-1");
    assertChangesNothing(3, "no salvage of demo has begun", "--abort");

    cluster.kubernetes.forbidden = List.of("patch persistentvolumes");
    assertChangesNothing(3, "you lack these rights.*patch persistentvolumes", "--yes");

    cluster.kubernetes.merge(cluster.kubernetes.find("node", "machine"), "status: null");
    assertChangesNothing(3, "taint node machine node.kubernetes.io/out-of-service", "--yes");

    cluster.hasQuorum = true; // the last report of an operator that is lost with the machine
    assertChangesNothing(3, "taint node machine", "--yes");

    cluster.kubernetes.all("pod").forEach(pod -> cluster.kubernetes.merge(pod, LostCluster.READY));
    assertChangesNothing(3, "(?s)has a quorum.*lost-shards.md", "--yes");

    cluster.kubernetes.merge(cluster.resource, "spec: {hibernate: true}");
    assertChangesNothing(3, "(?s)hibernates.*clusters.md", "--yes");
  }

  @Test
  void onlyTheUserDecidesToGoOnWithoutData() {
    cluster.unmountable.add("data-demo-0");
    cluster.unreadable.add("data-demo-3");
    cluster.decisions.addAll(List.of("--incomplete", "--without-keyspace=gone"));
    assertStops("add --leave-out=data-demo-3 ");
    assertStops("add --leave-out=data-demo-0 ", "--leave-out=data-demo-3");
    assertStops("only you can decide", "--leave-out=data-demo-0");
    assertStops("only you can decide", "--incomplete");
    run(NO_FAULT, "--without-keyspace=gone").assertEnded(0, "serves again");
    cluster.assertSalvaged(3);
  }

  @Test
  void theLastDecisionCountsAndCanBeTakenBack() {
    cluster.decisions.add("--incomplete");
    assertStops("--forget-options", "--leave-out=data-demo-3", "--restore=20270101T000000Z-0000");
    assertChangesNothing(0, "begins with the backup 2027", "--dry-run");
    assertChangesNothing(0, "data-demo-3 .* may have data", "--dry-run", "--forget-options");
    assertChangesNothing(2, "only one of them", "--incomplete", "--restore=20270101T000000Z-0000");
    SalvageRun run = run(NO_FAULT, "--incomplete");
    run.assertEnded(0, "(?s)patch pv volume-2 volume-3 volume-4 volume-6 .*left out.*: volume-5");
    cluster.assertSalvaged(3);
  }

  @Test
  void thePreferredBackupsReachThePlanAndTheRestore() {
    String first = "--prefer=20270105T000000Z-0000";
    String second = "--prefer=20270105T000000Z-0001";
    cluster.decisions.addAll(List.of(first, second));
    assertStops("only you can decide");
    assertChangesNothing(2, "no volume is salvaged as", "--yes", "--prefer=20270101T000000Z-0000");
    assertChangesNothing(2, "only one of them", first, "--restore=20270101T000000Z-0000");
    assertChangesNothing(0, "in this order: .*0000 .*0001", "--dry-run", first, second);
    assertStops("only you can decide", first);
    assertChangesNothing(0, "in this order: .*0001 .*0000", "--dry-run", second);
    assertStops("only you can decide", "--forget-options", second);
    run(NO_FAULT, first).assertEnded(0, "serves again");
    cluster.assertSalvaged();
  }

  @Test
  void aPreferenceEndsWithItsBackup() {
    cluster.decisions.add("--incomplete");
    assertStops("only you can decide");
    assertStops("only you can decide", "--prefer=20270105T000000Z-0000");
    SalvageRun run = run(NO_FAULT, "--leave-out=data-demo-3", "--incomplete");
    run.assertEnded(0, "serves again");
    assertFalse(run.calls().stream().anyMatch(call -> (call + call.input()).contains("--prefer")));
    cluster.assertSalvaged(3);
  }

  @Test
  void aLaterRunKeepsTheOptionsOfThePodsAndSalvagesAgainForAnotherTarget() {
    cluster.kubernetes.merge(cluster.resource, "spec: {backup: {target: {claimName: backups}}}");
    cluster.decisions.add("--incomplete");
    assertChangesNothing(2, "no claim room", "--yes", "--scratch=room");
    cluster.create("PersistentVolumeClaim", "room", "{}");
    assertStops("in another place", "--to=s3://other", "--limits=memory=4Gi", "--scratch=room");
    SalvageRun run = run(NO_FAULT, "--claim=backups", "--incomplete");
    run.assertEnded(0, "because the target has changed");
    assertTrue(
        run.calls().stream()
            .map(Call::input)
            .anyMatch(pod -> pod.contains("memory: '4Gi'") && pod.contains("claimName: 'room'")));
    assertFalse(run.output().contains("delete pvc"), "the regular backups go to that claim");
    cluster.assertSalvaged();
  }

  @Test
  void thePodsHaveTheResourcesOfTheNodesAndGiveTheTargetToTheirUser() {
    cluster.kubernetes.merge(
        cluster.kubernetes.find("statefulset", "demo"),
        """
        spec:
          template:
            spec:
              securityContext: {runAsUser: 7, fsGroup: 8}
              containers: [{name: kvnode, resources: {requests: {cpu: 2}, limits: {memory: 3Gi}}}]
        """);
    cluster.settle();
    String pod =
        run(NO_FAULT).calls().stream()
            .map(Call::input)
            .filter(manifest -> manifest.contains("kind: Pod"))
            .findFirst()
            .orElseThrow();
    assertTrue(pod.contains("{requests: {cpu: '2'}, limits: {memory: '3Gi'}}"), pod);
    assertTrue(pod.contains("chown 7:8 /data"), pod);
  }

  @Test
  void aDecisionEndsWhenTheNodesHaveRunAgain() {
    cluster.decisions.add("--incomplete");
    assertStops("only you can decide", "--leave-out=data-demo-3");
    cluster.wake();
    cluster.settle();
    run(NO_FAULT, "--incomplete").assertEnded(0, "salvaged again");
    cluster.assertSalvaged();
  }

  @Test
  void nodesThatHaveRunAndAreStoppedAgainAreSalvagedAgain() {
    cluster.decisions.add("--incomplete");
    assertStops("only you can decide");
    wakeForAMoment();
    run(NO_FAULT, "--incomplete").assertEnded(0, "salvaged again");
    cluster.assertSalvaged();
  }

  @Test
  void aClaimIsKeptIfItsVolumeIsNoLongerRetained() {
    SalvageRun run =
        run(
            (_, call) -> {
              if (call.toString().contains("/spec/restoreFrom")) {
                cluster.kubernetes.all(FakeNamespace.VOLUME).forEach(this::stopRetaining);
              }
              return Fate.ANSWERED;
            });
    run.assertEnded(3, "has the reclaim policy Delete again");
    assertTrue(cluster.hasAllOldClaims());
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> itCanBeKilledAfterEachChange() {
    return atEach(
        SalvageCommandTest::isChange,
        at -> {
          assertEquals(137, run(fate(at, Fate.KILLS)).code());
          finish();
        });
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> theOldClusterCanBeWokenUntilItsClaimsAreReleased() {
    return atEach(
        SalvageCommandTest::isChange,
        at -> {
          boolean isReleased = run(fate(at, Fate.KILLS)).calls().stream().anyMatch(this::releases);
          SalvageRun abort = SalvageRun.of(cluster, scratch, List.of("--abort"), "", NO_FAULT);
          if (isReleased) {
            abort.assertEnded(3, "can't be woken");
            finish();
          } else {
            abort.assertEnded(0, "start again");
            cluster.assertAwake();
          }
        });
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> noFailedCallIsTakenForAnAnswer() {
    return atEach(
        (calls, at) -> calls.indexOf(calls.get(at)) == at,
        at -> {
          run(fate(at, Fate.FAILS));
          finish();
        });
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> noWriteIsLostIfSomethingWakesTheClusterBeforeOrAfterAChange() {
    return atEach(
        (calls, at) -> isChange(calls, at) || at > 0 && isChange(calls, at - 1),
        at -> {
          run(
              before(
                  at,
                  () -> {
                    cluster.wake();
                    cluster.settle();
                  }));
          finish();
        });
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicTest> aSuspendedRunDoesNotHarmTheClusterThatAnotherRunHasFormed() {
    return atEach(
        SalvageCommandTest::isChange,
        at -> {
          run(before(at, this::finish));
          finish();
        });
  }

  /** A case for each such call of a run without faults. The case gets the number of the call. */
  private Stream<DynamicTest> atEach(BiPredicate<List<Call>, Integer> isChosen, IntConsumer test) {
    List<Call> calls = run(NO_FAULT).calls();
    return IntStream.range(0, calls.size())
        .filter(at -> isChosen.test(calls, at))
        .mapToObj(
            at ->
                DynamicTest.dynamicTest(
                    "%d: %.100s".formatted(at, calls.get(at)),
                    () -> {
                      cluster = new LostCluster();
                      test.accept(at);
                    }));
  }

  private static boolean isChange(List<Call> calls, int at) {
    return calls.get(at).isChange();
  }

  private boolean releases(Call call) {
    return call.input().contains("phase: 'releasing'");
  }

  private static BiFunction<Integer, Call, Fate> fate(int at, Fate fate) {
    return (number, _) -> number == at ? fate : Fate.ANSWERED;
  }

  private static BiFunction<Integer, Call, Fate> before(int at, Runnable event) {
    return (number, _) -> {
      if (number == at) {
        event.run();
      }
      return Fate.ANSWERED;
    };
  }

  private void wakeForAMoment() {
    cluster.wake();
    cluster.settle();
    cluster.kubernetes.merge(cluster.resource, "spec: {hibernate: true}");
    cluster.settle();
  }

  private void stopRetaining(ObjectNode volume) {
    cluster.kubernetes.merge(volume, "spec: {persistentVolumeReclaimPolicy: Delete}");
  }

  private void finish() {
    cluster.settle();
    run(NO_FAULT).assertEnded(0, "What remains to do");
    cluster.assertSalvaged();
  }

  private SalvageRun run(BiFunction<Integer, Call, Fate> fates, String... options) {
    List<String> all = Stream.concat(Stream.of("--yes"), Stream.of(options)).toList();
    return SalvageRun.of(cluster, scratch, all, "", fates);
  }

  private void assertStops(String pattern, String... options) {
    run(NO_FAULT, options).assertEnded(3, "(?s)" + pattern + ".*--abort");
    assertTrue(cluster.hasAllOldClaims());
  }

  private void assertChangesNothing(int code, String pattern, String... options) {
    cluster.settle();
    SalvageRun.of(cluster, scratch, List.of(options), "yes\n", NO_FAULT)
        .assertEnded(code, pattern)
        .assertNoChange();
  }
}
