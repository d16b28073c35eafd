package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.Tls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SecurityRolloutTest {

  private static final NodeSecurity PLAIN = of("");
  private static final NodeSecurity PREFERRED = of("tls: {nodes: Preferred}");
  private static final NodeSecurity REQUIRED = of("tls: {nodes: Required}");
  private static final NodeSecurity ENFORCED =
      of("tls: {nodes: Required}, access: {mode: Enforced}");
  private static final NodeSecurity TLS_CLIENTS = of("tls: {nodes: Preferred, clients: Required}");

  private static final List<NodeSecurity> SPECS =
      List.of(
          PLAIN,
          PREFERRED,
          REQUIRED,
          ENFORCED,
          TLS_CLIENTS,
          of("access: {mode: Observe}"),
          of("tls: {nodes: Required, clients: Required}, access: {mode: Enforced}"));

  /** The user changes the spec at any time, and any pod is made anew from the template. */
  @Test
  void podsThatDoNotFitNeverRunSideBySideAndAllReachTheSpec() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      NodeSecurity wanted = SPECS.get(random.nextInt(SPECS.size()));
      NodeSecurity template = wanted;
      List<NodeSecurity> pods = new ArrayList<>(Collections.nCopies(3, wanted));
      for (int event = 0; event < 60; event++) {
        switch (random.nextInt(4)) {
          case 0 -> wanted = SPECS.get(random.nextInt(SPECS.size()));
          case 1 -> template = rollout(wanted, template, pods).next();
          default -> pods.set(random.nextInt(3), template);
        }
        assertFit(pods, "seed " + seed);
      }
      for (int roll = 0; roll < 3; roll++) {
        template = rollout(wanted, template, pods).next();
        Collections.fill(pods, template);
      }
      assertEquals(wanted, template, "seed " + seed);
    }
  }

  private static void assertFit(List<NodeSecurity> pods, String seed) {
    for (NodeSecurity one : pods) {
      for (NodeSecurity other : pods) {
        boolean needsTls =
            one.nodes() == Tls.Nodes.REQUIRED || one.clients() == Tls.Clients.REQUIRED;
        assertFalse(needsTls && other.nodes() == Tls.Nodes.DISABLED, seed);
        assertFalse(
            one.access() == Access.Mode.ENFORCED && other.nodes() != Tls.Nodes.REQUIRED, seed);
      }
      assertEquals(one.nodes() != Tls.Nodes.DISABLED, one.secret().isPresent(), seed);
    }
  }

  @Test
  void newClusterBeginsAsItsSpecSays() {
    assertEquals(
        ENFORCED, new SecurityRollout(ENFORCED, List.of(), List.of(), Optional.empty()).next());
  }

  @Test
  void templateStaysUntilItsControllerHasSeenIt() {
    List<NodeSecurity> pods = List.of(PREFERRED);
    assertEquals(
        PREFERRED, new SecurityRollout(REQUIRED, pods, pods, Optional.of(PREFERRED)).next());
  }

  @Test
  void servicesKeepWhatTheLastOldPodNeeds() {
    assertEquals(PREFERRED, rollout(PLAIN, PLAIN, List.of(PLAIN, PREFERRED)).forServices());
    assertEquals(
        TLS_CLIENTS, rollout(PREFERRED, PREFERRED, List.of(PREFERRED, TLS_CLIENTS)).forServices());
  }

  @Test
  void runningNodesKeepTheirSecret() {
    NodeSecurity other = of("tls: {nodes: Required, secretName: other}");
    SecurityRollout running = rollout(other, REQUIRED, List.of(REQUIRED));
    assertEquals(REQUIRED, running.next());
    assertEquals(Optional.of("kv-tls"), running.keptSecret());
    var noneRuns = new SecurityRollout(other, List.of(REQUIRED), List.of(), Optional.empty());
    assertEquals(other, noneRuns.next());
    assertTrue(noneRuns.keptSecret().isEmpty());
  }

  @Test
  void securitySettingsAreReadBackFromThePodSpec() {
    for (NodeSecurity each : SPECS) {
      assertEquals(
          each, PodSecuritySettings.of(NodePod.of(each.appliedTo(Samples.cluster(""))).getSpec()));
    }
  }

  @Test
  void onlyAnotherStageOutdatesPods() {
    var cluster = Samples.cluster("");
    List<String> names =
        SPECS.stream().map(each -> PodTemplateName.of(each.appliedTo(cluster).getSpec())).toList();
    assertEquals(SPECS.size(), names.stream().distinct().count());
    assertEquals(NodePod.of(cluster), NodePod.of(PLAIN.appliedTo(cluster)));
    assertEquals(REQUIRED, of("tls: {nodes: Required, secretName: kv-tls}"));
  }

  /** Otherwise the Service of the admin port would lead strangers to a pod that admits them. */
  @Test
  void servicesCountOnEnforcedAccessOnlyWhenAllPodsHaveIt() {
    assertEquals(REQUIRED, rollout(ENFORCED, ENFORCED, List.of(ENFORCED, REQUIRED)).forServices());
    assertEquals(ENFORCED, rollout(ENFORCED, ENFORCED, List.of(ENFORCED, ENFORCED)).forServices());
  }

  private static SecurityRollout rollout(
      NodeSecurity wanted, NodeSecurity template, List<NodeSecurity> pods) {
    return new SecurityRollout(
        wanted, Stream.concat(Stream.of(template), pods.stream()).toList(), pods, Optional.empty());
  }

  private static NodeSecurity of(String spec) {
    return NodeSecurity.of(Samples.cluster(spec));
  }
}
