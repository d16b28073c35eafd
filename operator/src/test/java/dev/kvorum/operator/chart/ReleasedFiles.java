package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The chart and the manifests of a release, from the history. */
public record ReleasedFiles(String commit) {

  /** 0.2.0, whose chart and samples had a CronJob of their own. */
  public static final ReleasedFiles SECOND = new ReleasedFiles("1c60a9d5");

  /** 0.5.0, the last release whose CRDs accept values that the operator can't read. */
  public static final ReleasedFiles FIFTH = new ReleasedFiles("5ad8f53f");

  /** 0.6.0, the last release below the floor of feature levels. */
  public static final ReleasedFiles BELOW_FLOOR = new ReleasedFiles("a8b12581");

  public static final ReleasedFiles LAST = new ReleasedFiles("ccadd8196");

  /** Writes {@code helm} and {@code manifests} into the folder, and returns it. */
  public Path extract(Path folder) throws IOException, InterruptedException {
    String archive = folder.resolve("released.tar").toAbsolutePath().toString();
    Program.Answer archived =
        Program.orSkip("git", "what was released", folder)
            .run(List.of("-C", "..", "archive", "--output", archive, commit, "helm", "manifests"));
    assumeTrue(archived.exit() == 0, "this checkout lacks that release: " + archived.err());
    Program.Answer extracted =
        Program.orSkip("tar", "what was released", folder)
            .run(List.of("-xf", archive, "-C", folder.toString()));
    assertEquals(0, extracted.exit(), extracted.err());
    return folder;
  }
}
