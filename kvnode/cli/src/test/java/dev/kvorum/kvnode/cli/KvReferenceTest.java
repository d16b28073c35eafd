package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The reference of {@code kv} has the help that picocli renders for every command. {@code
 * -Dgolden.record=true} writes it again.
 */
class KvReferenceTest {

  private static final Path PAGE = Checkout.file("docs/reference/kv.md");

  private static final String INTRODUCTION =
      """
      # The kv command

      <!-- KvReferenceTest generates this page from the commands' help. Don't edit it. -->

      This page has the output of `--help` for each command. [Environment variables and exit codes](environment.md) are common to all,
      and `kv serve` takes the [settings of a node](settings.md).

      """;

  private static final Pattern COMMAND_LIST = Pattern.compile("(?m)^Commands:\n((?: .*\n)+)");
  private static final Pattern LISTED_NAME = Pattern.compile("(?m)^  (\\S+)");

  private record Command(List<String> words, String help) {
    String name() {
      return ("kv " + String.join(" ", words)).strip();
    }

    String link() {
      return "[`%s`](#%s)".formatted(name(), name().replace(' ', '-'));
    }

    String section() {
      return "\n%s %s\n\n```text\n%s```\n".formatted(words.size() < 2 ? "##" : "###", name(), help);
    }
  }

  @Test
  void thePageHasTheHelpOfEveryCommand() throws IOException {
    List<Command> commands = withSubcommands(List.of());
    assertTrue(commands.size() > 50, "only " + commands.size() + " commands were found");
    String page =
        INTRODUCTION
            + commands.stream()
                .filter(command -> command.words().size() == 1)
                .map(Command::link)
                .collect(Collectors.joining(" ·\n", "", "\n"))
            + commands.stream().map(Command::section).collect(Collectors.joining());
    if (Boolean.getBoolean("golden.record")) {
      Files.writeString(PAGE, page);
    }
    assertEquals(page, Files.readString(PAGE), PAGE + ": -Dgolden.record=true writes it again");
  }

  /** This command and all below it, in the order in which the help lists them. */
  private static List<Command> withSubcommands(List<String> words) {
    Typed typed = new Typed();
    assertEquals(0, typed.run(plus(words, "--help").toArray(String[]::new)), typed::err);
    List<Command> commands = new ArrayList<>(List.of(new Command(words, typed.out())));
    COMMAND_LIST
        .matcher(typed.out())
        .results()
        .flatMap(list -> LISTED_NAME.matcher(list.group(1)).results())
        .forEach(name -> commands.addAll(withSubcommands(plus(words, name.group(1)))));
    return commands;
  }

  private static List<String> plus(List<String> words, String word) {
    List<String> longer = new ArrayList<>(words);
    longer.add(word);
    return longer;
  }
}
