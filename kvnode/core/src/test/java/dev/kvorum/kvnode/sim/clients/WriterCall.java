package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.client.call.AttemptEnd;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.call.RetryRules.Step;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.WriterHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One call of a {@link WriterClient}. The Java client's {@link RetryRules} decide on each line. A
 * proxy lies between client and nodes: it loses answers, and holds requests up until long after the
 * client has given them up.
 */
final class WriterCall {
  private static final long HELD_UP_NANOS_MAX = 6 * SECOND;
  private static final long ANSWER_NANOS = 100 * MILLI;

  private record Line(Command command, RetryRules rules) {}

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final String keyspace;
  private final WriterRequest request;
  private final WriterHistory history;
  private final long deadlineNanos;
  private List<Line> open;

  WriterCall(
      SimContext context,
      List<SimNode> nodes,
      SplittableRandom random,
      String keyspace,
      WriterRequest request,
      List<Command> lines) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    this.keyspace = keyspace;
    this.request = request;
    history = context.history().keys().writers();
    deadlineNanos = context.now() + random.nextLong(2 * SECOND);
    open = lines.stream().map(line -> new Line(line, new RetryRules(Repetition.WRITER))).toList();
  }

  /** Makes an attempt, and more until all lines have ended. */
  void begin(Runnable end) {
    List<Line> sent = open;
    boolean[] hasEnded = {false};
    Consumer<List<Outcome.OfWrite>> once =
        outcomes -> {
          if (!hasEnded[0]) {
            hasEnded[0] = true;
            attemptEnded(outcomes, end);
          }
        };
    long timeoutNanos = random.nextLong(10 * MILLI, (random.nextBoolean() ? 120 : 800) * MILLI);
    context
        .events()
        .after(
            timeoutNanos + ANSWER_NANOS,
            () -> once.accept(Collections.nCopies(sent.size(), new Outcome.Unknown())));
    Map<Command, Boolean> lines = new LinkedHashMap<>();
    sent.forEach(line -> lines.put(line.command(), line.rules().hasWriter()));
    long heldUpNanos =
        random.nextInt(12) == 0
            ? context.heldRequests().hold(random.nextLong(HELD_UP_NANOS_MAX))
            : 0;
    boolean losesAnswer = random.nextInt(10) == 0;
    context
        .events()
        .after(heldUpNanos, () -> send(lines, timeoutNanos, losesAnswer ? _ -> {} : once));
  }

  /**
   * @param lines and whether each has the writer
   */
  private void send(
      Map<Command, Boolean> lines, long timeoutNanos, Consumer<List<Outcome.OfWrite>> answer) {
    List<SimNode> running = SimNode.thoseUp(nodes);
    if (running.isEmpty()) {
      return;
    }
    SimNode node = running.get(random.nextInt(running.size()));
    Map<Command, Outcome.OfWrite> outcomes = new HashMap<>();
    BiConsumer<Command, Outcome.OfWrite> ended =
        (line, outcome) ->
            node.after(
                node.shortly(),
                () -> {
                  history.ended(line, outcome);
                  outcomes.put(line, outcome);
                  if (outcomes.size() == lines.size()) {
                    answer.accept(lines.keySet().stream().map(outcomes::get).toList());
                  }
                });
    node.serve(store -> write(lines, store, node, node.clock().nanos() + timeoutNanos, ended));
  }

  /** As a node does: the lines of one shard go together, and each group has a thread. */
  private void write(
      Map<Command, Boolean> lines,
      KeyValueStore store,
      SimNode node,
      long untilNanos,
      BiConsumer<Command, Outcome.OfWrite> ended) {
    Executor threads = task -> node.requestThreads().execute(Requester.inherit(task));
    Map<Long, List<Command.Write>> groups = new TreeMap<>();
    lines.forEach(
        (line, hasWriter) -> {
          OptionalLong group = store.groupOf(keyspace, line.key());
          if (hasWriter && lines.size() > 1 && group.isPresent()) {
            groups
                .computeIfAbsent(group.getAsLong(), _ -> new ArrayList<>())
                .add((Command.Write) line);
          } else {
            Command command = hasWriter ? withWriter(line) : line;
            threads.execute(() -> ended.accept(line, store.write(keyspace, command, untilNanos)));
          }
        });
    for (List<Command.Write> writes : groups.values()) {
      var group = new WriteGroup(writes, Optional.of(request));
      threads.execute(
          () -> {
            Iterator<Outcome.OfWrite> outcomes =
                store.writeGroup(keyspace, group, untilNanos).iterator();
            writes.forEach(write -> ended.accept(write, outcomes.next()));
          });
    }
  }

  private Command withWriter(Command line) {
    return line instanceof Transaction batch
        ? new Transaction(batch.operations(), Optional.of(request))
        : ScriptedLog.with(request, (Command.Write) line);
  }

  private void attemptEnded(List<Outcome.OfWrite> outcomes, Runnable end) {
    String words = request + " hears " + outcomes;
    context.trace().note("writer", request.writer().low(), words.hashCode(), () -> words);
    List<Line> again = new ArrayList<>();
    for (int i = 0; i < open.size(); i++) {
      Line line = open.get(i);
      Step step = line.rules().after(endOf(outcomes.get(i)));
      boolean goesOn = step == Step.AGAIN || step == Step.AGAIN_WITHOUT_WRITER;
      if (goesOn && line.rules().giveUp() == Step.NOT_DONE) {
        history.refused(line.command());
      }
      step = goesOn && context.now() >= deadlineNanos ? line.rules().giveUp() : step;
      context.totals().count("writes of writers: " + step);
      switch (step) {
        case AGAIN, AGAIN_WITHOUT_WRITER -> again.add(line);
        case RESULT -> history.acknowledged(line.command(), outcomes.get(i));
        case NOT_DONE -> history.notDone(line.command());
        case UNKNOWN -> history.unknown(line.command());
      }
    }
    open = again;
    if (open.isEmpty()) {
      end.run();
    } else {
      context.events().after(random.nextLong(50 * MILLI), () -> begin(end));
    }
  }

  /** By the status and the problem type that a node answers with. */
  private static AttemptEnd endOf(Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Unknown _ -> AttemptEnd.ofNode(504, "outcome-unknown");
      case Outcome.Superseded _ -> AttemptEnd.ofNode(409, "superseded");
      case Outcome.NeedsRaft _ -> AttemptEnd.ofNode(400, "needs-raft");
      case Outcome.FeatureNotEnabled _ -> AttemptEnd.ofNode(501, "not-available");
      case Outcome.NoSuchKeyspace _ -> AttemptEnd.ofNode(404, "keyspace-not-found");
      case Outcome.IdempotencyTableFull _ -> AttemptEnd.ofNode(503, "idempotency-table-full");
      case Outcome.DiskFull _, Outcome.MemoryFull _ -> AttemptEnd.ofNode(507, "disk-full");
      case Outcome.Refusal _ -> AttemptEnd.ofNode(503, "busy");
      case Outcome.PreconditionFailed _ -> AttemptEnd.ofNode(412, "precondition-failed");
      case Outcome.OutOfRange _ -> AttemptEnd.ofNode(409, "out-of-range");
      case Outcome.Added _, Outcome.Committed _, Outcome.Created _, Outcome.Replaced _ ->
          AttemptEnd.ofNode(200, "");
      default -> throw new SimFailure("a writer's write ended as " + outcome);
    };
  }
}
