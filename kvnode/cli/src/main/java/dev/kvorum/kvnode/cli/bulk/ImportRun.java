package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.format.UnreadableFileException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import java.io.IOException;
import java.util.OptionalLong;

/** Writes rows, shows the progress, and says at an early end where to go on. */
record ImportRun(
    Endpoints endpoints,
    String keyspace,
    OptionalLong ttlMillis,
    int connections,
    CommandEnvironment commandEnvironment) {

  /**
   * @param written lines
   * @param rejected lines that were collected
   */
  record Result(long written, long rejected, double seconds) {}

  /**
   * @param firstLine lines before it are left out
   * @param lines how many will be written, where that is known
   * @throws CommandFailedException where it ended early; its advice says where to go on
   */
  Result write(RowReader rows, long firstLine, OptionalLong lines, Rejects rejects) {
    ImportState state = new ImportState(firstLine);
    ImportProgress progress = new ImportProgress(state, lines, commandEnvironment.err());
    RowDistributor distributor =
        new RowDistributor(endpoints, keyspace, ttlMillis, connections, state, rejects);
    if (commandEnvironment.outIsScreen()) {
      Thread.ofPlatform().daemon().name("kv-import-progress").start(progress);
    }
    try (StopAtSignal signal = new StopAtSignal(() -> interrupt(state, distributor))) {
      distributor.write(rows, firstLine);
      signal.awaitEndIfSignalled();
    } catch (UnreadableFileException wrong) {
      state.fail(new CommandFailedException(ExitCode.FAILED, wrong.getMessage(), wrong.advice()));
    } catch (IOException broken) {
      state.fail(
          new CommandFailedException(
              ExitCode.FAILED, "the file can't be read on: " + broken.getMessage(), ""));
    } catch (RuntimeException failed) {
      state.fail(failed);
    } finally {
      state.stop();
    }
    if (state.failure().isPresent()) {
      throw resumable(state.failure().get(), state);
    }
    return new Result(state.written(), rejects.count(), progress.seconds());
  }

  private void interrupt(ImportState state, RowDistributor distributor) {
    commandEnvironment.err().println("\nending when the requests under way are answered ...");
    state.stop();
    distributor.awaitAnswers();
    commandEnvironment.err().println("interrupted; " + progress(state));
  }

  private static RuntimeException resumable(RuntimeException failure, ImportState state) {
    if (!(failure instanceof CommandFailedException known)) {
      return failure; // a bug, which is reported as one
    }
    String advice = known.advice().isEmpty() ? "" : known.advice() + "\n";
    return new CommandFailedException(
        known.exitCode(), known.getMessage(), advice + progress(state));
  }

  private static String progress(ImportState state) {
    return state.waitsFor().map(reason -> "It waited: " + reason + "\n").orElse("")
        + state.written()
        + " lines were written. To go on, add: --from-line "
        + state.checkpoint().first();
  }
}
