package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileFailures;
import dev.kvorum.kvnode.cli.shell.FileRights;
import dev.kvorum.kvnode.cli.shell.FileSync;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Collects lines that can't be written, each with the reason. The file can be imported itself when
 * the reason is gone. Without a file the first such line ends the import.
 */
final class Rejects implements LineListener, Closeable {

  private final Optional<Path> file;
  private final Optional<FileChannel> out;
  private long count;

  private Rejects(Optional<Path> file, Optional<FileChannel> out) {
    this.file = file;
    this.out = out;
  }

  /**
   * Opens the file to write behind what it has: an import that goes on adds to it.
   *
   * @param source the regular file that is imported
   */
  static Rejects open(Optional<Path> file, Optional<Path> source) {
    if (file.isEmpty()) {
      return new Rejects(file, Optional.empty());
    }
    try {
      if (source.isPresent()) {
        FileRights.protectLike(source.get(), file.get());
        if (Files.exists(file.get()) && Files.isSameFile(file.get(), source.get())) {
          return new Rejects(file, Optional.empty()); // it would read its own rejects for ever
        }
      }
      return new Rejects(
          file,
          Optional.of(
              FileChannel.open(file.get(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)));
    } catch (IOException failed) {
      throw CommandFailedException.usage(
          "cannot write " + file.get() + ": " + FileFailures.reason(failed), "");
    }
  }

  @Override
  public void ended(ImportBatch batch, int index, LineAnswer answer) {
    if (answer.outcome() != WriteOutcome.WRITTEN) {
      add(batch.refused(index, answer.reason()));
    }
  }

  @Override
  public String name(ImportBatch batch, int index) {
    return Row.place(batch.number(index), Optional.of(batch.key(index)));
  }

  synchronized long count() {
    return count;
  }

  synchronized void add(Row.Malformed row) {
    if (out.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          row.place() + " was refused: " + row.reason(),
          file.isPresent()
              ? "--rejects names the file that is imported. Name another one."
              : "With --rejects FILE such lines are collected there, and the others are written.");
    }
    String reject =
        new JsonLine().number("line", Optional.of(row.line())).text("reason", row.reason()).end();
    String members = row.content().substring(1);
    String whole =
        members.equals("}") ? reject : reject.substring(0, reject.length() - 1) + "," + members;
    try {
      Channels.newOutputStream(out.get()).write((whole + "\n").getBytes(StandardCharsets.UTF_8));
      count++;
    } catch (IOException failed) {
      throw lost(failed);
    }
  }

  private CommandFailedException lost(IOException failed) {
    return new CommandFailedException(
        ExitCode.OUTPUT_LOST,
        "cannot write " + file.orElseThrow() + ": " + failed.getMessage(),
        "");
  }

  /** Makes the collected lines survive a power cut. */
  @Override
  public synchronized void close() {
    if (out.isPresent()) {
      try (FileChannel written = out.get()) {
        FileSync.inPlace(file.orElseThrow(), written);
      } catch (IOException failed) {
        throw lost(failed);
      }
    }
  }
}
