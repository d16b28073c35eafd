package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.IngressAccess;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.RouteAccess;
import dev.kvorum.operator.api.Tls;
import dev.kvorum.operator.model.NodeSecurity;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.SecurityRollout;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.Step;
import dev.kvorum.operator.tls.CertificateState;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The two conditions about security.
 *
 * <ul>
 *   <li>{@code Secured}: all pods require TLS between nodes and enforce rights; False names what is
 *       open
 *   <li>{@code CertificatesValid}, only with TLS: the certificate is usable, and all nodes can be
 *       verified
 * </ul>
 */
record SecurityConditions(
    KVCluster cluster,
    SecurityRollout rollout,
    CertificateState certificates,
    Observation observation) {

  private static final String VALID = "CertificatesValid";
  private static final Duration WARNING = Duration.ofDays(21);

  List<Condition> all(ConditionMetadata metadata) {
    List<Condition> conditions = new ArrayList<>(List.of(secured(metadata)));
    switch (certificates) {
      case CertificateState.Unused _ -> {}
      case CertificateState.Unusable(Step.Refuse why) -> conditions.add(invalid(metadata, why));
      case CertificateState.Usable usable -> conditions.add(usable(metadata, usable));
    }
    return conditions;
  }

  /** The warning for a certificate or CA that expires within 21 days. It changes once a day. */
  Optional<String> expiring(Instant now) {
    if (!(certificates instanceof CertificateState.Usable(var expiry, _))) {
      return Optional.empty();
    }
    boolean caFirst = !expiry.ca().isAfter(expiry.certificate());
    Instant end = caFirst ? expiry.ca() : expiry.certificate();
    Duration left = Duration.between(now, end);
    return left.compareTo(WARNING) > 0
        ? Optional.empty()
        : Optional.of(
            "the nodes' %s expires in %d days, at %s"
                .formatted(caFirst ? "CA" : "certificate", left.toDays(), end));
  }

  private Condition secured(ConditionMetadata metadata) {
    SequencedMap<String, String> open = new LinkedHashMap<>();
    if (anyPod(pod -> pod.access() != Access.Mode.ENFORCED)) {
      open.put("AccessOpen", "requests need no token");
    }
    if (anyPod(this::takesPlainPeers)) {
      open.put("PlainPeers", "nodes take plain connections from whoever claims to be a node");
    }
    IngressAccess ingress = cluster.getSpec().ingress();
    if (rollout.wanted().access() == Access.Mode.ENFORCED
        && ingress != null
        && ingress.enabled()
        && ingress.tlsSecretName() == null) {
      open.put(
          "PlainIngress",
          "the ingress has no certificate, so tokens reach it in the clear unless a load balancer ends TLS before it"
              + (Boolean.TRUE.equals(ingress.plain()) ? "" : ": set ingress.tlsSecretName"));
    }
    if (!open.isEmpty()) {
      return metadata.condition(
          "Secured", false, open.firstEntry().getKey(), String.join("; ", open.values()));
    }
    String plain =
        anyPod(pod -> pod.clients() == Tls.Clients.OPTIONAL)
            ? "; clients may send theirs without TLS, to port " + ObjectNames.CLIENT_PORT
            : "";
    RouteAccess route = cluster.getSpec().httpRoute();
    String gateway =
        route != null && route.enabled() ? "; whether the Gateway has TLS is not checked" : "";
    return metadata.condition(
        "Secured",
        true,
        "Secured",
        "nodes require TLS, and requests need a token" + plain + gateway);
  }

  /** Since 0.8.0, a node whose clients need TLS takes Preferred as Required, and reports that. */
  private boolean takesPlainPeers(NodeSecurity pod) {
    return switch (pod.nodes()) {
      case DISABLED -> true;
      case PREFERRED ->
          pod.clients() != Tls.Clients.REQUIRED
              || observation.statuses().values().stream()
                  .anyMatch(status -> status.security().tlsNodes().equals("preferred"));
      case REQUIRED -> false;
    };
  }

  private boolean anyPod(Predicate<NodeSecurity> is) {
    return is.test(rollout.next()) || rollout.present().stream().anyMatch(is);
  }

  private Condition usable(ConditionMetadata metadata, CertificateState.Usable usable) {
    if (usable.upkeep().isPresent()) {
      return invalid(metadata, usable.upkeep().get());
    }
    Map.Entry<Integer, String> unverified = observation.unverified().firstEntry();
    if (unverified != null) {
      return metadata.condition(
          VALID,
          false,
          "NodeUnverified",
          "the state of %s is unknown, as TLS with it fails: %s"
              .formatted(pod(unverified.getKey()), unverified.getValue()));
    }
    for (var status : observation.statuses().entrySet()) {
      Optional<String> problem = status.getValue().security().certificateProblem();
      if (problem.isPresent()) {
        return metadata.condition(
            VALID,
            false,
            "FilesRefused",
            "%s keeps its former certificate: %s".formatted(pod(status.getKey()), problem.get()));
      }
    }
    return expiring(metadata.now())
        .map(warning -> metadata.condition(VALID, true, "Expiring", warning))
        .orElseGet(
            () ->
                metadata.condition(
                    VALID,
                    true,
                    "Valid",
                    "the certificate is valid until %s, its CA until %s"
                        .formatted(usable.expiry().certificate(), usable.expiry().ca())));
  }

  private static Condition invalid(ConditionMetadata metadata, Step.Refuse why) {
    return metadata.condition(VALID, false, why.reason().word(), why.because());
  }

  private String pod(int ordinal) {
    return ObjectNames.pod(cluster.getMetadata().getName(), ordinal);
  }
}
