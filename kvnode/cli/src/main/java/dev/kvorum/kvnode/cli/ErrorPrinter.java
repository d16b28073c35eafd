package dev.kvorum.kvnode.cli;

import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ErrorListener;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.NameSuggestion;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints what went wrong and what to do, in about two lines and without a stack trace. */
final class ErrorPrinter {

  private static final int MESSAGE_CHARS_MAX = 4 << 10;

  private final PrintStream err;

  ErrorPrinter(CommandEnvironment commandEnvironment) {
    err = commandEnvironment.err();
  }

  int ofUsage(ParameterException mistake, String[] args) {
    printError(mistake.getCommandLine(), messageOf(mistake), "");
    nearest(mistake).ifPresent(name -> err.println("  Did you mean " + name + "?"));
    if (looksLikeValueWithDash(mistake)) {
      err.println(
          "  A key or value that begins with a dash goes after --, as in: kv put key -- -5");
    }
    err.println("  Try: " + mistake.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE.number();
  }

  int ofExecution(Exception thrown, CommandLine command, ParseResult parsed) {
    return switch (thrown) {
      case CommandFailedException commandFailedException ->
          ofFailure(commandFailedException, command);
      case ParameterException mistake -> ofUsage(mistake, new String[0]);
      default -> ofBug(thrown, command);
    };
  }

  private int ofFailure(CommandFailedException commandFailedException, CommandLine command) {
    printError(command, commandFailedException.getMessage(), commandFailedException.advice());
    return commandFailedException.exitCode().number();
  }

  private int ofBug(Exception thrown, CommandLine command) {
    printError(
        command,
        "unexpected " + thrown + where(thrown),
        "This is a bug in kv; please report this line.");
    return ExitCode.FAILED.number();
  }

  private void printError(CommandLine command, String what, String advice) {
    String verb = command.getCommandSpec().qualifiedName();
    List<String> adviceLines = advice.lines().map(ErrorPrinter::printable).toList();
    err.println(verb + ": " + printable(what));
    adviceLines.forEach(line -> err.println("  " + line));
    for (CommandLine each = command; each != null; each = each.getParent()) {
      if (each.getCommand() instanceof ErrorListener listener) {
        listener.failed(printable(what), String.join(" ", adviceLines));
      }
    }
  }

  /** The text may come from a server. */
  private static String printable(String text) {
    return Token.redact(PrintableText.of(text, MESSAGE_CHARS_MAX));
  }

  private static String where(Exception thrown) {
    StackTraceElement[] frames = thrown.getStackTrace();
    return frames.length == 0 ? "" : " at " + frames[0];
  }

  private static Optional<String> nearest(ParameterException mistake) {
    if (!(mistake instanceof UnmatchedArgumentException unmatched)) {
      return Optional.empty();
    }
    CommandLine command = unmatched.getCommandLine();
    List<String> known = new ArrayList<>();
    if (unmatched.isUnknownOption()) {
      command.getCommandSpec().options().forEach(option -> known.addAll(List.of(option.names())));
    } else {
      known.addAll(command.getSubcommands().keySet());
    }
    return NameSuggestion.closest(unmatched.getUnmatched().getFirst(), known);
  }

  private static boolean looksLikeValueWithDash(ParameterException mistake) {
    return mistake instanceof UnmatchedArgumentException unmatched
        && unmatched.isUnknownOption()
        && !unmatched.getUnmatched().getFirst().startsWith("--");
  }

  private static String messageOf(ParameterException mistake) {
    if (mistake instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
      String first = unmatched.getUnmatched().getFirst();
      boolean verbExpected = !unmatched.getCommandLine().getSubcommands().isEmpty();
      return verbExpected
          ? "there is no verb '" + first + "'"
          : "'" + first + "' is one argument too many";
    }
    return firstLower(String.valueOf(mistake.getMessage()));
  }

  private static String firstLower(String text) {
    return Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }
}
