package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Sends the writes of one client, each to any running node.
 *
 * @param client its name in traces
 * @param keyspace that it writes to
 */
public record WriteSender(
    String client,
    String keyspace,
    SimContext context,
    List<SimNode> nodes,
    SplittableRandom random) {

  /** The end is called once, with Unknown if no answer comes. */
  void write(Command command, Consumer<Outcome.OfWrite> end) {
    List<SimNode> running = SimNode.thoseUp(nodes);
    boolean[] ended = new boolean[1];
    String what =
        command.getClass().getSimpleName()
            + " "
            + new String(command.key(), StandardCharsets.UTF_8);
    note("asks " + what);
    Consumer<Outcome.OfWrite> once =
        outcome -> {
          if (!ended[0]) {
            ended[0] = true;
            note("hears " + what + " " + text(outcome));
            end.accept(outcome);
          }
        };
    context.events().after(SimClient.TIMEOUT_NANOS, () -> once.accept(new Outcome.Unknown()));
    if (!running.isEmpty()) {
      SimNode node = running.get(random.nextInt(running.size()));
      node.serve(
          store -> {
            Outcome.OfWrite outcome =
                store.write(keyspace, command, node.clock().nanos() + SimClient.DEADLINE_NANOS);
            node.after(node.shortly(), () -> once.accept(outcome));
          });
    }
  }

  private void note(String words) {
    context.trace().note("writes", 0, words.hashCode(), () -> client + " " + words);
  }

  /** The same in each run: an array's own text is not. */
  private static String text(Outcome outcome) {
    return switch (outcome) {
      case Outcome.OfTransaction judged ->
          judged.getClass().getSimpleName()
              + judged.operations().stream().map(WriteSender::text).toList();
      case Outcome.Found found -> "Found " + found.version();
      default -> outcome.toString();
    };
  }
}
