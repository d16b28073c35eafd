package dev.kvorum.kvnode.cli;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv completion}: prints the script with which a shell completes verbs and options. */
@Command(
    name = Completion.VERB,
    description = "Print a script with which bash and zsh complete the verbs and options of kv.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  eval \"$(kv completion)\"                 in this shell",
      "  kv completion > ~/.kv-completion        then add this to ~/.bashrc or ~/.zshrc:",
      "  . ~/.kv-completion",
      "",
      "Write the file again after an upgrade of kv."
    })
final class Completion implements Runnable {

  static final String VERB = "completion";

  private enum Shell {
    BASH,
    ZSH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final CommandEnvironment commandEnvironment;

  /** Only checked: users know this argument from other programs, and may name another shell. */
  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh. Both get the same script.")
  @SuppressWarnings("UnusedVariable")
  private Shell shell = Shell.BASH;

  @Spec private CommandSpec spec;

  Completion(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    // With compopt, the script would keep bash from offering files, as after "kv import". And zsh
    // has no such command, so it would complain at each tab.
    AutoComplete.bash("kv", spec.root().commandLine())
        .lines()
        .filter(line -> !line.contains("compopt"))
        .forEach(commandEnvironment.out()::println);
  }
}
