package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.format.UnreadableFileException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes rows, shows the progress, and says at an early end where to go on. */
record ImportRun(
    Endpoints endpoints, String keyspace, int connections, CommandEnvironment commandEnvironment) {

  /**
   * @param written lines
   * @param rejected lines that were collected
   */
  record Result(long written, long rejected, double seconds) {}

  /**
   * @param firstLine the first line that the rows may have
   * @param lines how many will be written, where that is known
   * @throws CommandFailedException where it ended early; its advice says where to go on
   */
  Result write(RowReader rows, long firstLine, OptionalLong lines, Rejects rejects) {
    ImportState state = new ImportState(firstLine);
    ImportProgress progress = new ImportProgress(state, lines, commandEnvironment.err());
    RowDistributor distributor =
        new RowDistributor(endpoints, keyspace, LineKind.PUT, connections, state, rejects);
    if (commandEnvironment.outIsScreen()) {
      Thread.ofPlatform().daemon().name("kv-import-progress").start(progress);
    }
    distributor.run(
        () -> read(rows, distributor, state, rejects),
        () ->
            state.written()
                + " lines were written. To go on, add: --from-line "
                + state.checkpoint().first(),
        commandEnvironment.err());
    return new Result(state.written(), rejects.count(), progress.seconds());
  }

  private void read(
      RowReader rows, RowDistributor distributor, ImportState state, Rejects rejects) {
    try {
      for (Optional<Row> next = rows.next();
          next.isPresent() && !state.isStopped();
          next = rows.next()) {
        state.checkpoint().readTo(next.get().line());
        switch (next.get()) {
          case Row.Malformed wrong -> rejects.add(wrong);
          case Row.Pair pair -> distributor.add(pair);
        }
        state.checkpoint().readTo(rows.resumeLine());
      }
    } catch (UnreadableFileException wrong) {
      throw new CommandFailedException(ExitCode.FAILED, wrong.getMessage(), wrong.advice());
    } catch (IOException broken) {
      throw new CommandFailedException(
          ExitCode.FAILED, "the file can't be read on: " + broken.getMessage(), "");
    }
  }
}
