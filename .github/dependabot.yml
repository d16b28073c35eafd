# Dependabot proposes updates as pull requests. Small updates of one ecosystem come together, so that the gate runs once for all of them.
version: 2
updates:
  # The root POM leads Dependabot to all modules.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # Each of these updates needs its own review, so it stays out of the last group.
      helidon:
        patterns: ["io.helidon*"]
      storage-engines:
        patterns: ["org.rocksdb:*", "org.lmdbjava:*", "io.github.pcmind:*"]
      operator-framework:
        patterns: ["io.javaoperatorsdk:*"]
      linters:
        patterns: ["com.google.errorprone:*", "com.uber.nullaway:*", "com.diffplug.spotless:*"]
      maven:
        patterns: ["*"]
        exclude-patterns:
          - "io.helidon*"
          - "org.rocksdb:*"
          - "org.lmdbjava:*"
          - "io.github.pcmind:*"
          - "io.javaoperatorsdk:*"
          - "com.google.errorprone:*"
          - "com.uber.nullaway:*"
          - "com.diffplug.spotless:*"
        update-types: [minor, patch]
    ignore:
      # The operator framework works only with the Fabric8 that it was built for. When you update the framework, set fabric8.version to
      # the version in the framework's POM.
      - dependency-name: "io.fabric8:*"
      # The tests stay on JUnit 5.
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
      # The metrics stay on simpleclient. Version 1 of the Prometheus client has other artifacts and another API.
      - dependency-name: "io.prometheus:*"
        update-types: ["version-update:semver-major"]
      # The console ships lit-html from Maven, and its type check uses the copy from npm. Update both by hand, to the same version.
      - dependency-name: "org.webjars.npm:lit-html"
      # These are the modules of this repository.
      - dependency-name: "dev.kvorum:*"

  - package-ecosystem: gomod
    directories:
      - /bench/kvload
      - /bench/large
      - /bench/render
      - /clients/go
      - /examples/workers
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # This is the Go client of this repository.
      - dependency-name: kvorum.dev/kvorum

  - package-ecosystem: pip
    directory: /clients/python
    schedule:
      interval: monthly
    # The ranges in pyproject.toml say which versions users may have, so a range stays as it is if it allows the new version.
    versioning-strategy: increase-if-necessary
    groups:
      python:
        patterns: ["*"]
        update-types: [minor, patch]

  - package-ecosystem: npm
    directories:
      - /bench/typescript
      - /clients/typescript
      - /examples/web
      - /kvnode/http/src/test/js
      - /kvnode/src/test/js
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # It must have the version of lit-html.version in pom.xml.
      - dependency-name: lit-html

  - package-ecosystem: github-actions
    directories:
      - / # stands only for .github/workflows
      - /.github/actions/languages
      - /.github/actions/tools
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # Only two examples are listed. Kvorum's own Dockerfiles name their base image in an ARG, which Dependabot doesn't update. They and
  # the Java example stay on Java 25, and get security updates without a change of the tag: see docs/internals/releasing.md.
  - package-ecosystem: docker
    directories:
      - /examples/search
      - /examples/web
    schedule:
      interval: monthly
