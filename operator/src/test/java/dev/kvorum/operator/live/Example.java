package dev.kvorum.operator.live;

/** Something that the manual tells its reader to apply. */
sealed interface Example {

  /** The words of the manual. */
  String text();

  /** A command with kubectl, which may have a pipe or a here-document. */
  record Kubectl(String text) implements Example {}

  /** A command that installs or upgrades the chart. */
  record Chart(String text) implements Example {}

  /** Whole objects in YAML. */
  record Manifest(String text) implements Example {}

  /** Something that looks like an example, and of which the test doesn't know where it belongs. */
  record Unplaced(String text, String why) implements Example {}
}
