package dev.kvorum.operator.api;

import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The status of a resource, which lacks its conditions until the operator has written them. */
public interface HasConditions {

  @Nullable List<Condition> conditions();

  /** The condition of a type. A new resource has no status. */
  static Optional<Condition> find(@Nullable HasConditions status, String type) {
    return Stream.ofNullable(status)
        .flatMap(present -> Stream.ofNullable(present.conditions()))
        .flatMap(List::stream)
        .filter(each -> each.getType().equals(type))
        .findFirst();
  }

  /** The condition {@code Accepted}, if it is false. */
  static Optional<Condition> refusal(@Nullable HasConditions status) {
    return find(status, "Accepted").filter(each -> each.getStatus().equals("False"));
  }
}
