package dev.kvorum.kvnode.process;

import java.util.List;

/** The program of an earlier release. A system property names its {@code bin/kv}. */
enum ReleasedNode {
  LAST("process.released"),
  BEFORE_LAST("process.older");

  private final String property;

  ReleasedNode(String property) {
    this.property = property;
  }

  ProcessBuilder command(List<String> arguments) {
    var builder = new ProcessBuilder(System.getProperty(property));
    builder.command().addAll(arguments);
    builder.environment().put("KVORUM_JAVA_OPTS", "-Xmx192m -XX:TieredStopAtLevel=1");
    return builder;
  }
}
