package dev.kvorum.operator.model;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.Tls;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which settings of TLS and access new pods get. There are four stages: no TLS, TLS
 * preferred, TLS required, and rights enforced. Pods are never more than one stage apart. The
 * resource's rules alone don't see to that:
 *
 * <ol>
 *   <li>A user sets Preferred, and the first of three pods is restarted.
 *   <li>The user sets Required, which the resource allows now.
 *   <li>The second pod is restarted with Required, and refuses the third, which has no TLS.
 * </ol>
 *
 * @param wanted by the spec
 * @param present of all pods that exist, and of the template from which one may be made now
 * @param running of the pods whose nodes run
 * @param pinned the template's settings while the StatefulSet's controller has not seen it: pods of
 *     the template before it may still appear
 */
public record SecurityRollout(
    NodeSecurity wanted,
    List<NodeSecurity> present,
    List<NodeSecurity> running,
    Optional<NodeSecurity> pinned) {

  private static final int PLAIN = 0;
  private static final int PREFERRED = 1;
  private static final int REQUIRED = 2;
  private static final int ENFORCED = 3;

  public SecurityRollout {
    present = List.copyOf(present);
    running = List.copyOf(running);
  }

  /** The settings of new pods: the wanted ones, or the next stage on the way there. */
  public NodeSecurity next() {
    return pinned.orElseGet(this::nextStage);
  }

  /**
   * The settings for Services and policies, which serve old and new pods alike. Access counts as
   * enforced only if all pods enforce it.
   */
  public NodeSecurity forServices() {
    NodeSecurity next = next();
    List<NodeSecurity> all = Stream.concat(Stream.of(next), present.stream()).toList();
    NodeSecurity ports =
        all.stream()
            .filter(each -> each.clients() == Tls.Clients.REQUIRED)
            .findFirst()
            .or(() -> all.stream().filter(each -> each.secret().isPresent()).findFirst())
            .orElse(next);
    Access.Mode access =
        all.stream().map(NodeSecurity::access).min(Comparator.naturalOrder()).orElseThrow();
    return new NodeSecurity(ports.nodes(), ports.clients(), access, ports.secret());
  }

  /**
   * The settings for Jobs, which may reach any pod: TLS if all have it, a token if any wants it.
   */
  public NodeSecurity forJobs() {
    NodeSecurity next = next();
    List<NodeSecurity> all = Stream.concat(Stream.of(next), present.stream()).toList();
    Access.Mode access =
        all.stream().map(NodeSecurity::access).max(Comparator.naturalOrder()).orElseThrow();
    return all.stream().allMatch(each -> each.secret().isPresent())
        ? new NodeSecurity(next.nodes(), next.clients(), access, next.secret())
        : NodeSecurity.plain(access);
  }

  /**
   * The Secret that running nodes use, if the spec names another. They keep it: they wouldn't trust
   * a restarted node whose certificate is of another CA.
   */
  public Optional<String> keptSecret() {
    List<String> used = secrets(running);
    return wanted.secret().filter(used::contains).isPresent() || wanted.secret().isEmpty()
        ? Optional.empty()
        : used.stream().findFirst();
  }

  private NodeSecurity nextStage() {
    int stage = stage(wanted);
    for (NodeSecurity each : present) {
      stage = Math.max(stage, lowestBeside(each));
    }
    for (NodeSecurity each : present) {
      stage = Math.min(stage, stage(each) + 1);
    }
    Access.Mode access =
        wanted.access() == Access.Mode.ENFORCED && stage < ENFORCED
            ? Access.Mode.OBSERVE
            : wanted.access();
    if (stage == PLAIN) {
      return NodeSecurity.plain(access);
    }
    // The ingress changes to the TLS port with this setting, so all pods need that port first.
    boolean allHaveTls = present.stream().allMatch(each -> stage(each) > PLAIN);
    return new NodeSecurity(
        stage == PREFERRED ? Tls.Nodes.PREFERRED : Tls.Nodes.REQUIRED,
        allHaveTls ? wanted.clients() : Tls.Clients.OPTIONAL,
        access,
        keptSecret().or(wanted::secret).or(() -> secrets(present).stream().findFirst()));
  }

  private static int lowestBeside(NodeSecurity other) {
    return Math.max(stage(other) - 1, other.clients() == Tls.Clients.REQUIRED ? PREFERRED : PLAIN);
  }

  private static int stage(NodeSecurity security) {
    return switch (security.nodes()) {
      case DISABLED -> PLAIN;
      case PREFERRED -> PREFERRED;
      case REQUIRED -> security.access() == Access.Mode.ENFORCED ? ENFORCED : REQUIRED;
    };
  }

  private static List<String> secrets(List<NodeSecurity> all) {
    return all.stream().flatMap(each -> each.secret().stream()).toList();
  }
}
