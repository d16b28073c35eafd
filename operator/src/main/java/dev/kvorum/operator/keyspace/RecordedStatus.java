package dev.kvorum.operator.keyspace;

import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What earlier reconciliations have written into a resource's status.
 *
 * @param id of the keyspace for which the resource was accepted. It stays while nodes don't answer
 *     or refuse a later change
 */
record RecordedStatus(Optional<String> id, List<Condition> conditions) {
  static final String ACCEPTED = "Accepted";
  static final String WARNING = "Warning";

  static RecordedStatus of(KVKeyspace resource) {
    Optional<KVKeyspaceStatus> status = Optional.ofNullable(resource.getStatus());
    return new RecordedStatus(
        status.map(KVKeyspaceStatus::id),
        status.map(KVKeyspaceStatus::conditions).orElse(List.of()));
  }

  /** False if the resource is new or refused, and shows no sign that it was ever accepted. */
  boolean mayOwnKeyspace() {
    return id.isPresent() || ofType(ACCEPTED).anyMatch(each -> each.getStatus().equals("True"));
  }

  boolean shows(KeyspaceWarning warning) {
    return ofType(WARNING).anyMatch(each -> each.getMessage().contains(warning.message()));
  }

  private Stream<Condition> ofType(String type) {
    return conditions.stream().filter(each -> each.getType().equals(type));
  }
}
