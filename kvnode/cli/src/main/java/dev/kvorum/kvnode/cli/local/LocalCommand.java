package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.log.DataDirectoryException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;

/** {@code kv local} or one of its verbs. It explains the errors of the cluster's files. */
abstract class LocalCommand implements Callable<Integer> {

  final DataOption data;
  final CommandEnvironment commandEnvironment;

  LocalCommand(DataOption data, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.commandEnvironment = commandEnvironment;
  }

  abstract ExitCode run() throws IOException;

  @Override
  public final Integer call() {
    Path folder = data.folder().data();
    try {
      return run().number();
    } catch (IOException trouble) {
      throw LocalFileErrors.failure(folder, trouble);
    } catch (UncheckedIOException trouble) {
      throw LocalFileErrors.failure(folder, Objects.requireNonNull(trouble.getCause()));
    } catch (DataDirectoryException trouble) {
      throw LocalFileErrors.failed(String.valueOf(trouble.getMessage()), "");
    }
  }

  /** {@code kv local VERB} for this cluster, as the user can paste it. */
  final String command(String verb) {
    return PasteableCommands.local(commandEnvironment, verb, data.folder());
  }

  /** Prints the line with which the verb succeeds. */
  final ExitCode succeed(String line) {
    commandEnvironment.out().println(line);
    return ExitCode.OK;
  }
}
