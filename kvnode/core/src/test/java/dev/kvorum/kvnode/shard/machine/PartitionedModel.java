package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.Utf8.text;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** The values of all keys and the outcomes by idempotency key, independent of shards. */
final class PartitionedModel {

  private record Value(String text, long version) {}

  private record Answer(byte[] request, Outcome.OfWrite outcome, long atMillis) {}

  private final Map<String, Value> values = new HashMap<>();
  private final Map<String, Long> newest = new HashMap<>();
  private final Map<String, Answer> answers = new HashMap<>();
  private final List<Command.Write> named = new ArrayList<>();

  Optional<String> read(String key) {
    return Optional.ofNullable(values.get(key)).map(value -> value.text() + "@" + value.version());
  }

  Command.Write anyCommand(SplittableRandom random, int keys, Supplier<String> newName) {
    if (!named.isEmpty() && random.nextInt(4) == 0) {
      return named.get(random.nextInt(named.size()));
    }
    String key = "key-" + random.nextInt(keys);
    Condition condition =
        switch (random.nextInt(6)) {
          case 0 -> new Condition.VersionIs(newest.getOrDefault(key, 0L));
          case 1 -> new Condition.Present();
          case 2 -> new Condition.Absent();
          default -> Condition.ALWAYS;
        };
    Command.Write command =
        random.nextInt(4) == 0
            ? new Command.Delete(bytes(key), condition, Optional.empty())
            : put(key, "value-" + random.nextInt(100), condition);
    if (random.nextInt(3) > 0) {
      return command;
    }
    Command.Write once = named(newName.get(), command);
    named.add(once);
    return once;
  }

  /** Whether a write with this idempotency key was applied and has not expired. */
  boolean isRepeat(Command.Write command, long nowMillis) {
    return command
        .requestId()
        .map(IdempotencyKey.class::cast)
        .map(name -> answers.get(text(name.bytes())))
        .filter(known -> nowMillis - known.atMillis() < DedupeTable.KEPT_MILLIS)
        .isPresent();
  }

  /** Checks the outcome of a command and applies it to the model. */
  void check(Command.Write command, long nowMillis, Outcome.OfWrite outcome) {
    if (isRepeat(command, nowMillis)) {
      Answer first =
          answers.get(text(((IdempotencyKey) command.requestId().orElseThrow()).bytes()));
      assertTrue(Arrays.equals(first.request(), CommandCodec.encode(command)));
      assertEquals(first.outcome(), outcome, "a repeat gets the first answer");
      return;
    }
    if (isRememberedLonger(command, outcome)) {
      return;
    }
    apply(command, outcome);
    command
        .requestId()
        .map(IdempotencyKey.class::cast)
        .ifPresent(
            name ->
                answers.put(
                    text(name.bytes()),
                    new Answer(CommandCodec.encode(command), outcome, nowMillis)));
  }

  /** In a merge, idempotency keys keep the age that they had at the last write to their shard. */
  private boolean isRememberedLonger(Command.Write command, Outcome.OfWrite outcome) {
    return command
        .requestId()
        .map(IdempotencyKey.class::cast)
        .map(name -> answers.get(text(name.bytes())))
        .filter(known -> known.outcome().equals(outcome))
        .isPresent();
  }

  private void apply(Command.Write command, Outcome.OfWrite outcome) {
    String key = text(command.key());
    Value now = values.get(key);
    OptionalLong current = now == null ? OptionalLong.empty() : OptionalLong.of(now.version());
    if (!StateMachineModel.holds(command.condition(), current)) {
      assertEquals(new Outcome.PreconditionFailed(current), outcome);
      return;
    }
    switch (command) {
      case Command.Touch _, Command.Add _ -> throw new IllegalArgumentException("not modelled");
      case Command.Put put -> {
        long version =
            now == null
                ? assertInstanceOf(Outcome.Created.class, outcome).version()
                : assertInstanceOf(Outcome.Replaced.class, outcome).version();
        grown(key, version);
        values.put(key, new Value(text(put.value()), version));
      }
      case Command.Delete _ when now == null ->
          assertInstanceOf(Outcome.NothingToDelete.class, outcome);
      case Command.Delete _ -> {
        grown(key, assertInstanceOf(Outcome.Deleted.class, outcome).version());
        values.remove(key);
      }
    }
  }

  /** safety rule 22. */
  private void grown(String key, long version) {
    long before = newest.getOrDefault(key, 0L);
    assertTrue(version > before, key + " had version " + before + " and has " + version);
    newest.put(key, version);
  }
}
