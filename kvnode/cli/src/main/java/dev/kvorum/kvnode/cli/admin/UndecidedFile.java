package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.UndecidedWrites;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.FileFailures;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.NewFile;
import dev.kvorum.kvnode.text.Base64Text;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Saves the prepared writes whose transactions fenced shards were to decide, one on a line.
 *
 * @param name of a new file, or {@code -}
 */
record UndecidedFile(LossInfo loss, String name, CommandEnvironment commandEnvironment) {
  private static final String AGAIN =
      "The shards stay fenced, and the keys locked. Run the command again.";

  static UndecidedFile of(
      LossInfo loss, Optional<String> name, CommandEnvironment commandEnvironment) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    return new UndecidedFile(
        loss,
        name.orElse("undecided-%s-%s.ndjson".formatted(loss.name(), time)),
        commandEnvironment);
  }

  void checkWritable() {
    try {
      if (!isOutput()) {
        create().close();
      }
    } catch (IOException e) {
      throw LostShards.refusal(failure(e), "--save-to names another file.");
    }
  }

  /**
   * Makes no file if there are no such writes.
   *
   * @param first asks for the first page
   */
  void save(AdminClient client, AdminRequest<UndecidedWrites> first) {
    long writes;
    try {
      writes = isOutput() ? print(client, first) : store(client, first);
    } catch (IOException e) {
      throw new CommandFailedException(ExitCode.FAILED, failure(e), AGAIN);
    }
    commandEnvironment
        .err()
        .println(
            writes == 0
                ? "no transaction has prepared writes that wait for a lost shard"
                : "the outcome of some transactions is unknown, and clients may have seen them succeed; their prepared writes (%d) are not applied, but saved%s"
                    .formatted(writes, isOutput() ? "" : " to " + name));
  }

  private long print(AdminClient client, AdminRequest<UndecidedWrites> first) throws IOException {
    long writes = copy(client, first, commandEnvironment.out());
    if (commandEnvironment.out().checkError()) {
      throw new IOException("standard output is closed or full");
    }
    return writes;
  }

  private long store(AdminClient client, AdminRequest<UndecidedWrites> first) throws IOException {
    try (NewFile file = create()) {
      long writes = copy(client, first, file.out());
      if (writes > 0) {
        file.complete().forEach(commandEnvironment.err()::println);
      }
      return writes;
    }
  }

  private static long copy(
      AdminClient client, AdminRequest<UndecidedWrites> first, OutputStream out)
      throws IOException {
    long writes = 0;
    for (var request = Optional.of(first); request.isPresent(); ) {
      UndecidedWrites page = client.poll(request.get(), "an election", AGAIN).value();
      out.write(
          page.writes().stream()
              .map(UndecidedFile::line)
              .collect(Collectors.joining())
              .getBytes(StandardCharsets.UTF_8));
      writes += page.writes().size();
      request = page.next().map(cursor -> first.withParameter("cursor", cursor));
    }
    return writes;
  }

  private static String line(UndecidedWrites.Write write) {
    JsonLine line =
        new JsonLine()
            .text("transaction", write.transaction())
            .text("op", write.op())
            .bytes("key", Base64Text.bytes(write.key64()));
    write.value64().ifPresent(value -> line.bytes("value", Base64Text.bytes(value)));
    return line.text("ttl", write.ttlMs().map(millis -> millis == 0 ? "none" : millis + "ms")).end()
        + "\n";
  }

  private boolean isOutput() {
    return name.equals("-");
  }

  private NewFile create() throws IOException {
    return NewFile.createPrivate(FileArguments.path(name, commandEnvironment.environment()));
  }

  private String failure(IOException cause) {
    return cause instanceof FileAlreadyExistsException
        ? name + " exists"
        : "cannot write %s: %s".formatted(name, FileFailures.reason(cause));
  }
}
