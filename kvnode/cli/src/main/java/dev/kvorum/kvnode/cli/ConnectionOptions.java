package dev.kvorum.kvnode.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options that may also stand before the verb, as in {@code kv --admin URL nodes list}. They
 * are moved behind the verb before picocli parses them. So a verb refuses an option that it doesn't
 * have, and never talks to its default cluster in place of the one that the user has named.
 *
 * <p>The scripts {@code bin/kv} and {@code src/main/image/kv} skip the same options to find the
 * verb.
 */
final class ConnectionOptions {

  private record Option(String name, String label, String description) {}

  private static final List<Option> ALL =
      List.of(
          new Option("--endpoints", "URLS", "Client ports, for the verbs on keys."),
          new Option("--admin", "URLS", "Admin ports, for the verbs on the cluster."),
          new Option("--keyspace", "NAME", "Keyspace of the keys."),
          new Option("--timeout", "TIME", "How long to wait for a connection and for an answer."));

  private ConnectionOptions() {}

  /** For the help and the completion of {@code kv} itself. Only the verbs read their values. */
  static void declareIn(CommandLine kv) {
    for (Option option : ALL) {
      kv.getCommandSpec()
          .addOption(
              OptionSpec.builder(option.name())
                  .paramLabel(option.label())
                  .type(String.class)
                  .description(option.description())
                  .build());
    }
  }

  /** The first word that doesn't belong to one of these options. */
  static Optional<String> verbOf(List<String> words) {
    return words.stream().skip(skipOptions(words, 0)).findFirst();
  }

  /** Moves them behind the last verb, which is {@code list} in {@code kv nodes list}. */
  static List<String> movedBehindVerbs(List<String> words, CommandLine kv) {
    List<String> verbs = new ArrayList<>();
    List<String> options = new ArrayList<>();
    CommandLine command = kv;
    int at = 0;
    while (!command.getSubcommands().isEmpty()) {
      int next = skipOptions(words, at);
      options.addAll(words.subList(at, next));
      CommandLine verb = next < words.size() ? command.getSubcommands().get(words.get(next)) : null;
      if (verb == null) {
        // Another verb may follow later, as in "kv --admin URL outage --json count".
        return joined(verbs, words.subList(next, words.size()), options);
      }
      verbs.add(words.get(next));
      command = verb;
      at = next + 1;
    }
    return joined(verbs, options, words.subList(at, words.size()));
  }

  private static int skipOptions(List<String> words, int from) {
    int at = from;
    while (at < words.size() && isOption(words.get(at))) {
      at += words.get(at).contains("=") ? 1 : 2;
    }
    return Math.min(at, words.size());
  }

  private static boolean isOption(String word) {
    return word.startsWith("--")
        && ALL.stream()
            .anyMatch(option -> word.equals(option.name()) || word.startsWith(option.name() + "="));
  }

  private static List<String> joined(List<String> first, List<String> second, List<String> third) {
    return Stream.of(first, second, third).flatMap(List::stream).toList();
  }
}
