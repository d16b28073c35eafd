package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.format.InputFile;
import dev.kvorum.kvnode.cli.format.ReadOptions;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.format.UnreadableFileException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.FileFailures;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv import}: writes the keys and values of a file. */
@Command(
    name = "import",
    description = "Write the keys and values of a file: NDJSON, CSV or another table.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv import users.csv --dry-run         how the file is read, without writing",
      "  kv import users.csv",
      "  kv import shop.csv --key-column sku --value-column price",
      "  kv import etcd.json --leased skip     also the JSON of Consul, and a plain JSON object",
      "  kv export | kv import - --endpoints http://10.0.0.7:8080",
      "  kv import users.csv --rejects left.ndjson     write the others, and import that file later",
      "",
      "The input is checked to its end before the first line is written, and refused if it is empty or",
      "shows that it is incomplete. Exported keys expire at their original time. Lines of one key are",
      "written in order. Binary data is base64 in columns or members key64 and value64. An import that",
      "ends early says with which --from-line it goes on.",
      "Returns 0 when each line is written."
    })
public final class Import implements Callable<Integer> {

  /** Each has a few megabytes of lines in memory. */
  private static final int CONNECTIONS_MAX = 16;

  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  private String file;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "4",
      description = "How many requests are sent at once. Default: ${DEFAULT-VALUE}.")
  private int connections;

  @Option(
      names = "--from-line",
      paramLabel = "N",
      defaultValue = "1",
      description = "Leave out the lines before this one, except for the header.")
  private long firstLine;

  @Option(
      names = "--incomplete",
      description = "Import an input that is empty, or shows that it is only a part.")
  private boolean takesPart;

  @Option(
      names = "--stream",
      description = "Write the lines as they come, without checking the whole input first.")
  private boolean streams;

  @Option(
      names = "--rejects",
      paramLabel = "FILE",
      description = "Add lines that can't be written to this file, with the reason, and go on.")
  private Optional<Path> rejectsFile = Optional.empty();

  @Option(names = "--dry-run", description = "Read the file, say what would be written, and end.")
  private boolean dryRun;

  @Mixin private TtlParameters ttlParameters;
  @Mixin private ReadParameters readParameters;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Import(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    if (connections < 1 || connections > CONNECTIONS_MAX || firstLine < 1) {
      throw CommandFailedException.usage(
          "--connections is from 1 to " + CONNECTIONS_MAX + ", --from-line from 1 on", "");
    }
    TtlParameters.Choices choices = ttlParameters.choices();
    ReadOptions options = readParameters.options();
    var keyspace = new TargetKeyspace(endpointOptions, commandEnvironment);
    Supplier<TtlRules> ttls = () -> new TtlRules(choices, keyspace);
    try {
      if (regularFile().isPresent() && !streams) {
        return run(InputFile.of(() -> Files.newInputStream(path()), options), ttls);
      }
      try (InputStream stream =
          file.equals("-") ? commandEnvironment.in() : Files.newInputStream(path())) {
        if (streams) {
          return run(InputFile.of(stream, options), ttls);
        }
        try (var kept = KeptInput.of(stream, commandEnvironment.environment())) {
          return run(InputFile.of(kept, options), ttls);
        }
      }
    } catch (UnreadableFileException wrong) {
      throw CommandFailedException.usage(file + ", " + wrong.getMessage(), wrong.advice());
    } catch (NoSuchFileException missing) {
      throw CommandFailedException.usage("there is no file " + missing.getMessage(), "");
    } catch (IOException broken) {
      throw CommandFailedException.usage(
          "cannot read " + file + ": " + FileFailures.reason(broken), "");
    }
  }

  /**
   * @param ttls gives new rules for each pass over the input, as they count rows
   */
  private int run(InputFile input, Supplier<TtlRules> ttls) throws IOException {
    if (input.isBlank() && !takesPart) {
      throw CommandFailedException.usage(
          (file.equals("-") ? "standard input" : file) + " is empty", ImportRows.INCOMPLETE_ADVICE);
    }
    report(input.description());
    if (dryRun) {
      return show(check(input, ttls.get()));
    }
    if (streams) {
      return write(input, OptionalLong.empty(), ttls.get());
    }
    FileCheck check = check(input, ttls.get());
    refuseMalformed(check);
    return write(input, OptionalLong.of(check.pairs()), ttls.get());
  }

  private RowReader rows(InputFile input, TtlRules ttls) throws IOException {
    return new ImportRows(input.open(), ttls, firstLine, takesPart);
  }

  private Optional<Path> regularFile() {
    return file.equals("-") ? Optional.empty() : Optional.of(path()).filter(Files::isRegularFile);
  }

  private Path path() {
    return FileArguments.path(file, commandEnvironment.environment());
  }

  private void report(String finding) {
    commandEnvironment.err().println(file + ": " + PrintableText.escaped(finding));
  }

  private FileCheck check(InputFile input, TtlRules ttls) throws IOException {
    try (RowReader rows = rows(input, ttls)) {
      var progress =
          RowProgress.shownIf(
              commandEnvironment.outIsScreen(), commandEnvironment.err(), "checked");
      FileCheck check = FileCheck.of(rows, progress);
      rows.warnings().forEach(this::report);
      return check;
    }
  }

  private void refuseMalformed(FileCheck check) {
    if (check.malformed() > 0 && rejectsFile.isEmpty()) {
      throw CommandFailedException.usage(
          lineCount(check.malformed()) + " of " + file + " can't be written, so nothing was",
          check.reasons()
              + "With --rejects FILE they are collected there, and the others written.");
    }
  }

  private int write(InputFile input, OptionalLong lines, TtlRules ttls) throws IOException {
    Endpoints endpoints = endpointOptions.reachableEndpoints(commandEnvironment);
    ImportRun run =
        new ImportRun(endpoints, endpointOptions.keyspace(), connections, commandEnvironment);
    ImportRun.Result result;
    try (Rejects rejects = Rejects.open(rejectsFile, regularFile());
        RowReader rows = rows(input, ttls)) {
      try {
        result = run.write(rows, firstLine, lines, rejects);
      } finally {
        if (streams) { // otherwise the check has reported them
          rows.warnings().forEach(this::report);
        }
      }
    }
    ttls.defaultTtlNotice().ifPresent(commandEnvironment.err()::println);
    commandEnvironment.out().println(output.isJson() ? json(result) : text(result));
    return result.rejected() == 0 ? ExitCode.OK.number() : ExitCode.FAILED.number();
  }

  private static String json(ImportRun.Result result) {
    return new JsonLine()
        .number("written", Optional.of(result.written()))
        .number("rejected", Optional.of(result.rejected()))
        .end();
  }

  private String text(ImportRun.Result result) {
    String written =
        String.format(
            Locale.ROOT,
            "%s written in %.1f s, %.0f/s",
            lineCount(result.written()),
            result.seconds(),
            result.written() / result.seconds());
    if (result.rejected() == 0) {
      return written;
    }
    String others = result.rejected() == 1 ? "1 other is" : result.rejected() + " others are";
    return written + "; " + others + " in " + rejectsFile.orElseThrow();
  }

  private static String lineCount(long count) {
    return count == 1 ? "1 line" : count + " lines";
  }

  private int show(FileCheck check) {
    String others = check.malformed() == 0 ? "" : ", " + check.malformed() + " can't:";
    commandEnvironment.out().println(lineCount(check.pairs()) + " can be written" + others);
    commandEnvironment.out().print(check.reasons());
    check.firstPairs().stream()
        .map(pair -> "  " + pair.key().shown() + " = " + pair.value().shown())
        .forEach(commandEnvironment.out()::println);
    return check.malformed() == 0 ? ExitCode.OK.number() : ExitCode.USAGE.number();
  }
}
