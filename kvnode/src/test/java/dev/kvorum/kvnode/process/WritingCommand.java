package dev.kvorum.kvnode.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commands that write files into a folder, and report them as written. */
enum WritingCommand {
  EXPORT(0),
  EXPORT_OVER_A_FILE(0),
  IMPORT_WITH_REJECTS(3),
  BACKUP(0);

  private final int exitCode;

  WritingCommand(int exitCode) {
    this.exitCode = exitCode;
  }

  /** When it has written its files. */
  int exitCode() {
    return exitCode;
  }

  /** Makes the files that the command needs, and returns its arguments. */
  List<String> prepare(Path folder, Path scratch) throws IOException {
    Path file = folder.resolve("rows.ndjson");
    return switch (this) {
      case EXPORT -> List.of("export", "--timeout=60s", "-o", file.toString());
      case EXPORT_OVER_A_FILE ->
          List.of("export", "--timeout=60s", "--force", "-o", Files.writeString(file, "old") + "");
      case IMPORT_WITH_REJECTS ->
          List.of(
              "import",
              Files.writeString(
                      scratch.resolve("input.ndjson"),
                      "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"\",\"value\":\"an empty key\"}\n")
                  .toString(),
              "--rejects=" + file);
      case BACKUP ->
          List.of("backup", "create", "--timeout=60s", "--to=" + folder.resolve("new/backups"));
    };
  }
}
