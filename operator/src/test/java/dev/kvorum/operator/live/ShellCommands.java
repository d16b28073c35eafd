package dev.kvorum.operator.live;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a block for the shell into its commands. */
final class ShellCommands {

  private static final Pattern QUOTE_OR_COMMENT =
      Pattern.compile("'[^']*'|\"(?:[^\"\\\\]|\\\\.)*+\"|(?<!\\S)#.*");
  private static final Pattern UNFINISHED = Pattern.compile("['\"]|(\\\\|\\||&&)\\s*\\z");
  private static final Pattern HERE_DOCUMENT = Pattern.compile("<<-?['\"]?(\\w+)");

  private ShellCommands() {}

  static List<String> of(String block) {
    List<String> commands = new ArrayList<>();
    String command = "";
    for (String line : block.lines().toList()) {
      command += line + "\n";
      if (isComplete(command)) {
        commands.add(command.strip());
        command = "";
      }
    }
    commands.add(command.strip());
    return commands.stream().filter(each -> !each.isEmpty() && !each.startsWith("#")).toList();
  }

  private static boolean isComplete(String command) {
    Matcher document = HERE_DOCUMENT.matcher(command);
    return document.find()
        ? command.endsWith("\n" + document.group(1) + "\n")
        : !UNFINISHED.matcher(QUOTE_OR_COMMENT.matcher(command).replaceAll("_")).find();
  }
}
