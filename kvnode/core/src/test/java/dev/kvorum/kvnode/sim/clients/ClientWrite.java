package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/** One write of a client, with its repeats if it has an idempotency key. */
final class ClientWrite {

  private static final int TRIES_MAX = 4;

  private final SimClient client;
  private final String key;
  private final Input input;
  private final Condition condition;
  private final Optional<String> name;
  private final Recorder.Call call;
  private final Runnable end;

  /** The attempt that may still get an answer; answers to earlier ones are ignored. */
  private int current;

  /** Whether an earlier attempt may have been applied, or may still be. */
  private boolean maybeApplied;

  private Optional<Outcome.OfWrite> answer = Optional.empty();

  ClientWrite(
      SimClient client, String key, Input input, Condition condition, Optional<String> name) {
    this(client, key, input, condition, name, client::done);
  }

  /**
   * @param end runs after the last answer
   */
  private ClientWrite(
      SimClient client,
      String key,
      Input input,
      Condition condition,
      Optional<String> name,
      Runnable end) {
    this.end = end;
    this.client = client;
    this.key = key;
    this.input = input;
    this.condition = condition;
    this.name = name;
    call = client.record(key, input);
  }

  void begin(SimNode node) {
    int attempt = expectAnswer(node);
    node.after(node.shortly(), () -> node.serve(store -> write(attempt, node, store)));
  }

  /** Returns the number of the attempt, which ends as unknown if no answer comes. */
  private int expectAnswer(SimNode node) {
    int attempt = ++current;
    client.note(
        "asks n" + node.ordinal() + ": " + key + " " + input.text() + " " + name + " " + attempt);
    client
        .context()
        .events()
        .after(SimClient.TIMEOUT_NANOS, () -> ended(attempt, new Outcome.Unknown()));
    node.onDeath(() -> ended(attempt, new Outcome.Unknown()));
    return attempt;
  }

  /** Deletions are not mixed with puts, which a full disk refuses. */
  private record Target(OptionalLong group, boolean deletes) {}

  /** Writes several keys at once, in groups as a batch does. */
  static void beginTogether(SimClient client, Map<String, Input> inputs, SimNode node) {
    var left = new AtomicInteger(inputs.size());
    Runnable end =
        () -> {
          if (left.decrementAndGet() == 0) {
            client.done();
          }
        };
    List<ClientWrite> writes = new ArrayList<>();
    inputs.forEach(
        (key, input) ->
            writes.add(
                new ClientWrite(client, key, input, Condition.ALWAYS, Optional.empty(), end)));
    client.count("writes in groups");
    writes.forEach(write -> write.expectAnswer(node));
    node.after(node.shortly(), () -> node.serve(store -> writeTogether(writes, node, store)));
  }

  private static void writeTogether(List<ClientWrite> writes, SimNode node, KeyValueStore store) {
    String keyspace = ClusterState.DEFAULT_KEYSPACE;
    Map<Target, List<ClientWrite>> groups = new LinkedHashMap<>();
    for (ClientWrite write : writes) {
      OptionalLong group = store.groupOf(keyspace, SimClient.bytes(write.key));
      var target = new Target(group, write.input instanceof Input.Delete);
      groups.computeIfAbsent(target, _ -> new ArrayList<>()).add(write);
    }
    groups.forEach(
        (target, members) -> {
          if (target.group().isEmpty()) {
            members.forEach(write -> write.write(1, node, store));
            return;
          }
          var together =
              new WriteGroup(
                  members.stream().map(write -> (Command.Write) write.command()).toList());
          long deadline = node.clock().nanos() + SimClient.DEADLINE_NANOS;
          List<Outcome.OfWrite> outcomes = store.writeGroup(keyspace, together, deadline);
          for (int i = 0; i < members.size(); i++) {
            ClientWrite write = members.get(i);
            Outcome.OfWrite outcome = outcomes.get(i);
            node.after(node.shortly(), () -> write.ended(1, outcome));
          }
        });
  }

  private void write(int attempt, SimNode node, KeyValueStore store) {
    Outcome.OfWrite outcome =
        store.write(
            ClusterState.DEFAULT_KEYSPACE,
            command(),
            node.clock().nanos() + SimClient.DEADLINE_NANOS);
    node.after(node.shortly(), () -> ended(attempt, outcome));
  }

  private Command command() {
    Optional<RequestId> idempotencyKey =
        name.map(text -> new IdempotencyKey(SimClient.bytes(text)));
    return switch (input) {
      case Input.Put put ->
          new Command.Put(
              SimClient.bytes(key), SimClient.bytes(put.value()), condition, idempotencyKey);
      case Input.Delete _ -> new Command.Delete(SimClient.bytes(key), condition, idempotencyKey);
      case Input.Get _ -> throw new IllegalArgumentException("a get writes nothing");
    };
  }

  private void ended(int attempt, Outcome.OfWrite outcome) {
    if (attempt != current) {
      return;
    }
    current++;
    client.note("hears: " + key + " " + outcome);
    switch (outcome) {
      case Outcome.Unknown _ -> {
        maybeApplied = true;
        again(Output.UNKNOWN);
      }
      case Outcome.Refusal refusal -> {
        if (refusal instanceof Outcome.DiskFull) {
          SimFailure.check(input instanceof Input.Put, "a full disk takes deletions", key);
          client.count("writes refused for want of room");
        }
        again(maybeApplied ? Output.UNKNOWN : Output.FAILED);
      }
      default -> answered(outcome);
    }
  }

  private void answered(Outcome.OfWrite outcome) {
    if (answer.isPresent()) {
      SimFailure.check(
          answer.get().equals(outcome), "a repeat hears the first answer", answer.get(), outcome);
      finish();
      return;
    }
    answer = Optional.of(outcome);
    complete(output(outcome));
    if (name.isPresent() && client.random().nextInt(3) == 0) {
      repeat();
    } else {
      finish();
    }
  }

  /** Ends an attempt without a certain outcome: a write with an idempotency key may be repeated. */
  private void again(Output last) {
    if (name.isPresent() && answer.isEmpty() && current < 2 * TRIES_MAX) {
      repeatOr(last);
    } else {
      if (answer.isEmpty()) {
        complete(last);
      }
      finish();
    }
  }

  private void repeatOr(Output last) {
    client.count("repeats with an idempotency key");
    client
        .context()
        .events()
        .after(
            client.random().nextLong(100 * MILLI),
            () -> {
              Optional<SimNode> node = client.pick();
              if (node.isPresent()) {
                begin(node.get());
              } else {
                complete(last);
                finish();
              }
            });
  }

  private void repeat() {
    client.count("repeats with an idempotency key");
    client
        .context()
        .events()
        .after(
            client.random().nextLong(100 * MILLI),
            () -> client.pick().ifPresentOrElse(this::begin, this::finish));
  }

  private void complete(Output output) {
    call.complete(output);
    client.count(
        "op " + input.getClass().getSimpleName().toLowerCase(Locale.ROOT) + " " + kind(output));
  }

  /** Repeats a write long after its answer, like a client that never got it. */
  void repeatLate() {
    client.count("late repeats with an idempotency key");
    client.pick().ifPresentOrElse(this::begin, this::finish);
  }

  private void finish() {
    if (name.isPresent() && answer.isPresent()) {
      client.remember(this);
    }
    end.run();
  }

  static String kind(Output output) {
    return output.text().split(" ")[0];
  }

  private Output output(Outcome.OfWrite outcome) {
    return switch (outcome) {
      case Outcome.Created(long version) -> {
        acknowledged(version);
        yield Output.created(version);
      }
      case Outcome.Replaced(long version) -> {
        acknowledged(version);
        yield Output.replaced(version);
      }
      case Outcome.Deleted(long version) -> {
        acknowledged(version);
        yield Output.DELETED;
      }
      case Outcome.NothingToDelete _ -> Output.NOT_FOUND;
      case Outcome.PreconditionFailed(OptionalLong version) -> {
        version.ifPresent(present -> client.sawVersion(key, present));
        yield version.isPresent()
            ? Output.preconditionFailed(version.getAsLong())
            : Output.preconditionFailed();
      }
      case Outcome.Added _,
          Outcome.NotANumber _,
          Outcome.OutOfRange _,
          Outcome.Superseded _,
          Outcome.TooManyWrites _,
          Outcome.IdempotencyKeyReused _,
          Outcome.Unknown _,
          Outcome.Refusal _,
          Outcome.OfTransaction _,
          Outcome.OfStep _,
          Outcome.GroupWritten _ ->
          throw new SimFailure("a write ended as " + outcome);
    };
  }

  private void acknowledged(long version) {
    client.sawVersion(key, version);
    client.context().history().keys().acknowledge(key, version, client.context().now());
  }
}
