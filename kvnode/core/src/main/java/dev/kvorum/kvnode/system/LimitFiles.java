package dev.kvorum.kvnode.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The files in which Linux shows the limits of a process. A limit that they don't show counts as
 * absent, as all do on other systems.
 *
 * @param root the folder that has {@code proc} and {@code sys}
 */
record LimitFiles(Path root) {

  private static final System.Logger LOG = System.getLogger(LimitFiles.class.getName());
  private static final int NO_LIMIT = Integer.MAX_VALUE;

  ProcessLimits read() {
    List<String> limits = lines(root.resolve("proc/self/limits"));
    return new ProcessLimits(
        firstNumber(limits, "Max open files"),
        Math.min(firstNumber(limits, "Max processes"), threadsOfControlGroups()));
  }

  /** A line is {@code 0::/path} for version 2 of control groups, {@code 8:pids:/path} for 1. */
  private int threadsOfControlGroups() {
    int lowest = NO_LIMIT;
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("pids"))) {
        Path top = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        lowest = Math.min(lowest, threadsOfGroup(top, fields[2]));
      }
    }
    return lowest;
  }

  /**
   * The groups above it limit a group, too. A container may see only its own one, at the top. It
   * then can't read the kubelet's {@code podPidsLimit}, which is set on the group of its pod.
   */
  private static int threadsOfGroup(Path top, String path) {
    int lowest = NO_LIMIT;
    // Other characters are no valid path in each locale, and systemd escapes them anyway.
    for (Path group = top.resolve("./" + path.replaceAll("[^ -~]", "_")).normalize();
        group != null && group.startsWith(top);
        group = group.getParent()) {
      lowest = Math.min(lowest, firstNumber(lines(group.resolve("pids.max")), ""));
    }
    return lowest;
  }

  /** In {@code limits} the first number is the soft limit, which the JVM has already raised. */
  private static int firstNumber(List<String> lines, String label) {
    for (String line : lines) {
      if (line.startsWith(label)) {
        String word = line.substring(label.length()).strip().split(" ", 2)[0];
        return word.matches("\\d{1,9}") ? Integer.parseInt(word) : NO_LIMIT;
      }
    }
    return NO_LIMIT;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "a limit can't be read from " + file, e);
      return List.of();
    }
  }
}
