package dev.kvorum.kvnode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A program of the tests or of production as a process of its own, on this test's class path. */
public final class JavaProcess {

  /** Options that the engines' libraries need, and others that save memory and processor time. */
  private static final List<String> COMMON =
      List.of(
          "-XX:+UseSerialGC",
          // As in jvm.options: new nodes compile half as much.
          "-XX:InlineSmallCode=500",
          "-XX:FreqInlineSize=60",
          // Libraries that the build has unpacked: a killed process would leave its own copy
          // behind.
          "-Djava.library.path=" + System.getProperty("java.library.path"),
          "--enable-native-access=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          // For the simulation, which carries virtual threads itself and drops those of dead nodes.
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "-Djdk.trackAllThreads=false");

  private JavaProcess() {}

  /**
   * @param flags of the JVM, added to the common ones
   */
  public static ProcessBuilder of(List<String> flags, String program, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(COMMON);
    command.addAll(flags);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), program));
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }
}
