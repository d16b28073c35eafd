package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.JarClassPath;
import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Runs nodes as they are installed: from jars with an AOT cache, which reduces the processor time
 * of a start to a third. Both are made once per build.
 */
final class PackagedNode {

  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final String PREFIX = "node-program-";
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  private static final Path FOLDER = prepared();

  private PackagedNode() {}

  static ProcessBuilder command(List<String> arguments) {
    return java("-XX:AOTCache=" + FOLDER.resolve("node.aot"), FOLDER, arguments);
  }

  /** With a heap as the image makes it in a small pod. */
  static ProcessBuilder command(int heapMebibytes, List<String> arguments) {
    ProcessBuilder builder = command(arguments);
    builder
        .command()
        .addAll(
            builder.command().indexOf("-cp"),
            List.of(
                "-Xmx" + heapMebibytes + "m", "-XX:NewRatio=4", "-XX:InitialRAMPercentage=100"));
    return builder;
  }

  private static ProcessBuilder java(String cache, Path folder, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(JAVA.toString(), "@" + TARGET.resolve("jvm.options"), "-Xmx192m"));
    command.add("-Djava.library.path=" + System.getProperty("java.library.path"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", cache)); // these nodes run for seconds only
    command.addAll(List.of("-cp", JarClassPath.in(folder)));
    command.add(Main.class.getName());
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }

  /** Takes a file lock, as other test JVMs may prepare it at the same time. */
  private static Path prepared() {
    try (FileChannel lock =
        FileChannel.open(
            TARGET.resolve("node-program.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      Path folder = TARGET.resolve(PREFIX + Integer.toHexString(state()));
      if (!Files.exists(folder.resolve("node.aot"))) {
        make(folder);
      }
      return folder;
    } catch (Exception e) {
      throw new IllegalStateException("the program of the nodes can't be made", e);
    }
  }

  /** A hash that differs for each build. */
  private static int state() throws IOException {
    List<String> all = new ArrayList<>();
    for (Path entry : JarClassPath.entries()) {
      try (Stream<Path> files = Files.walk(entry)) {
        files.filter(Files::isRegularFile).sorted().map(PackagedNode::of).forEach(all::add);
      }
    }
    return Objects.hash(all, JAVA);
  }

  private static String of(Path file) {
    try {
      return file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the files of the previous build. */
  private static void make(Path folder) throws Exception {
    try (DirectoryStream<Path> former = Files.newDirectoryStream(TARGET, PREFIX + "*")) {
      for (Path each : former) {
        Directories.delete(each);
      }
    }
    Path scratch = Files.createDirectories(folder.resolve("learning"));
    Path cache = folder.resolve("new.aot");
    try (var cluster =
        ProcessCluster.of(
            arguments -> java("-XX:AOTCacheOutput=" + cache, folder, arguments), scratch)) {
      cluster.startAll();
      cluster.awaitReady();
      try (var http = new PatientHttp(cluster, 0)) {
        http.put("a", "1");
        http.get("a");
      }
      cluster.stop(0);
    }
    if (!Files.exists(cache)) {
      throw new IllegalStateException("no start-up cache was made: see " + scratch);
    }
    Files.move(cache, folder.resolve("node.aot"));
    Directories.delete(scratch);
  }
}
