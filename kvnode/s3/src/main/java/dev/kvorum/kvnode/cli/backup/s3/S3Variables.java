package dev.kvorum.kvnode.cli.backup.s3;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The environment variables that configure S3. An empty one counts as unset. */
final class S3Variables {

  private final Map<String, String> environment;

  S3Variables(Map<String, String> environment) {
    this.environment = environment;
  }

  /** The first of some variables that is set. Values of Secrets often end with a line break. */
  Optional<String> first(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }
}
