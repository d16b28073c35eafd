package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv atomic}: sends lines as one atomic batch. Only the node parses them. */
@Command(
    name = "atomic",
    description = {
      "Carry out all lines of a batch together or none of them, and print their results.",
      "Returns 1 where a condition is not met, or a number would be out of range."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv atomic transfer.ndjson",
      "  kv atomic --idempotency-key transfer-7 <<'END'",
      "  {\"op\":\"add\",\"key\":\"ada\",\"by\":-5,\"min\":0}",
      "  {\"op\":\"add\",\"key\":\"bob\",\"by\":5}",
      "  END",
      "",
      "The op of a line is put, delete, add, touch, get or check. A batch has up to 512 lines and",
      "1 MiB. It is applied once, also if kv has to send it again."
    })
public final class Atomic implements Runnable {

  private static final int BYTES_MAX = 1 << 20;
  private static final String STANDARD_INPUT = "-";

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      defaultValue = STANDARD_INPUT,
      description = "Lines of JSON. Default: -, standard input.")
  private String file;

  @Option(
      names = "--idempotency-key",
      paramLabel = "NAME",
      description =
          "A name for this batch: however often it is sent, it is applied once (kept for 10"
              + " minutes).")
  private Optional<String> idempotencyKey = Optional.empty();

  @Mixin private EndpointOptions endpointOptions;

  public Atomic(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    byte[] lines = readLines();
    AtomicAnswer answer;
    try {
      answer = send(request(lines));
    } catch (CallFailedException failed) {
      throw CallFailures.ofWrite(failed, WriteOptions.ifUnknown(idempotencyKey, "the keys"));
    }
    commandEnvironment.out().print(answer.text());
    if (!answer.isCommitted()) {
      throw answer.failure(lines);
    }
  }

  private byte[] readLines() {
    try {
      if (!file.equals(STANDARD_INPUT)) {
        try (InputStream in =
            Files.newInputStream(FileArguments.path(file, commandEnvironment.environment()))) {
          return readAll(in);
        }
      }
      if (commandEnvironment.inIsClosed()) {
        throw CommandFailedException.usage("standard input is closed", "Name a file of lines.");
      }
      return readAll(commandEnvironment.in());
    } catch (IOException broken) {
      throw FileArguments.unreadable(file, broken, "");
    }
  }

  private static byte[] readAll(InputStream in) throws IOException {
    byte[] lines = in.readNBytes(BYTES_MAX + 1);
    if (lines.length > BYTES_MAX) {
      throw CommandFailedException.usage(
          "an atomic batch has up to 1 MiB", "'kv import' writes more, but not atomically.");
    }
    return lines;
  }

  private Request request(byte[] lines) {
    Request request =
        Request.of("POST", KeyTarget.ofKeyspace(endpointOptions.keyspace()), lines)
            .withParameter("atomic=true")
            .with("Content-Type", "application/x-ndjson");
    return idempotencyKey
        .map(
            name ->
                request.with("Idempotency-Key", WriteOptions.printable("--idempotency-key", name)))
        .orElse(request);
  }

  private AtomicAnswer send(Request request) throws CallFailedException {
    Repetition repetition = idempotencyKey.isPresent() ? Repetition.ALWAYS : Repetition.WRITER;
    return endpointOptions.send(
        request, repetition, AtomicAnswer::read, endpointOptions.callTimeout(), commandEnvironment);
  }
}
