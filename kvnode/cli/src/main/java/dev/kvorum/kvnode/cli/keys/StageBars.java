package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Explanation;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Draws the stages of a request as bars, each where it lies in the total. */
record StageBars(PrintStream out) implements Consumer<Explanation> {

  private static final int WIDTH = 24;

  private static final Pattern STAGE =
      Pattern.compile("([a-z-]+);dur=([0-9]+(?:[.][0-9]+)?)(?:;desc=\"([ !#-~]*)\")?");

  /** Otherwise people take node=1 for node1, which is another one. */
  private static final String LEGEND =
      "#N is an ordinal of 'kv nodes list'. In kv local, #0 is node1.";

  private static final Pattern NODES =
      Pattern.compile("\\b(node|served-by|leader|answered|missing)=[0-9,]+");

  @Override
  public void accept(Explanation request) {
    String status =
        request.status().isPresent() ? "answered " + request.status().getAsInt() : "gave no answer";
    out.println(request.endpoint() + " " + status + " in " + request.duration().toMillis() + " ms");
    // A proxy may have put its own entries before those of the node.
    draw(
        STAGE
            .matcher(request.serverTiming())
            .results()
            .dropWhile(stage -> !stage.group(1).equals("total"))
            .toList());
    if (NODES.matcher(request.serverTiming()).find()) {
      out.println(LEGEND);
    }
  }

  private void draw(List<MatchResult> stages) {
    double end = 0; // of the stages so far
    double attemptsEnd = 0;
    double proposal = 0;
    for (MatchResult stage : stages) {
      double start =
          switch (stage.group(1)) {
            case "attempt" -> attemptsEnd; // they are parts of the route
            case "log", "quorum", "peer" -> proposal; // they run side by side
            default -> end;
          };
      switch (stage.group(1)) {
        case "total", "peer" -> {}
        case "attempt" -> attemptsEnd += millis(stage);
        case "log", "quorum" -> end = Math.max(end, proposal + millis(stage));
        default -> {
          end += millis(stage);
          proposal = end;
        }
      }
      out.println(line(stage, start, millis(stages.getFirst())));
    }
  }

  private static String line(MatchResult stage, double start, double total) {
    double perMilli = total > 0 ? WIDTH / total : 0;
    int from = Math.min((int) Math.round(start * perMilli), WIDTH - 1);
    int cells = Math.min((int) Math.round(millis(stage) * perMilli), WIDTH - from);
    String name = stage.group(1);
    return String.format(
            Locale.ROOT,
            "%-10s %8.2f ms  %-" + WIDTH + "s  %s",
            name.equals("attempt") || name.equals("peer") ? "  " + name : name,
            millis(stage),
            " ".repeat(from) + (cells == 0 ? "▏" : "█".repeat(cells)),
            withOrdinalSigns(Objects.requireNonNullElse(stage.group(3), "")))
        .stripTrailing();
  }

  private static String withOrdinalSigns(String detail) {
    return NODES.matcher(detail).replaceAll(nodes -> nodes.group().replaceAll("[0-9]+", "#$0"));
  }

  private static double millis(MatchResult stage) {
    return Double.parseDouble(stage.group(2));
  }
}
