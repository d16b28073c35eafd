package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Reads a leaderless replica's engine, on any thread. An answer belongs to one epoch: the machine
 * withdraws its state before the engine changes from one to the next, so an answer counts if the
 * state is the same before and after.
 */
public final class RegisterReader {

  private final StateMachine machine;

  public RegisterReader(StateMachine machine) {
    this.machine = machine;
  }

  /** The epoch that the replica is in; 0 if it has entered none, or is between two. */
  public long epoch() {
    return machine.shardState().map(ShardState::epoch).orElse(0L);
  }

  /** Empty if the replica isn't in this epoch, or serves nothing in it. */
  public Optional<RegisterValue> find(byte[] key, long epoch) {
    Optional<ShardState> before = stateIn(epoch);
    if (before.isEmpty()) {
      return Optional.empty();
    }
    RegisterValue found =
        machine
            .engine()
            .get(EngineKeys.data(key))
            .map(RegisterValue::decode)
            .filter(value -> !value.isForgotten(registerState().bounds()))
            .orElse(RegisterValue.NOTHING);
    return machine.shardState().equals(before) ? Optional.of(found) : Optional.empty();
  }

  /**
   * The values of the first keys, of one at least; empty as for {@link #find}.
   *
   * @param bytesMax of all values together; the first one may be larger
   * @param isOverdue ends the reading
   */
  public Optional<List<RegisterValue>> findFirst(
      List<byte[]> keys, int bytesMax, long epoch, BooleanSupplier isOverdue) {
    List<RegisterValue> values = new ArrayList<>();
    long bytes = 0;
    for (byte[] key : keys) {
      Optional<RegisterValue> found = find(key, epoch);
      if (found.isEmpty()) {
        return Optional.empty();
      }
      bytes += found.get().valueBytes();
      if (bytes <= bytesMax || values.isEmpty()) {
        values.add(found.get());
      }
      if (bytes > bytesMax || isOverdue.getAsBoolean()) {
        break;
      }
    }
    return Optional.of(values);
  }

  /** Empty if the replica isn't in this epoch. */
  public Optional<KeyJournal> journal(long epoch) {
    return stateIn(epoch)
        .flatMap(_ -> machine.as(RegisterMachine.class))
        .map(RegisterMachine::journal);
  }

  /**
   * The first keys of a range, deleted ones included; empty as for {@link #find}.
   *
   * @param bytesMax of keys and values, which the last row may exceed
   */
  public Optional<RegisterPage> page(
      KeyRange range, Direction direction, int rowsMax, int bytesMax, long epoch) {
    Optional<ShardState> before = stateIn(epoch);
    if (before.isEmpty()) {
      return Optional.empty();
    }
    RegisterPage page = page(range, direction, rowsMax, bytesMax);
    return machine.shardState().equals(before) ? Optional.of(page) : Optional.empty();
  }

  private RegisterPage page(KeyRange range, Direction direction, int rowsMax, int bytesMax) {
    List<RegisterPage.Row> rows = new ArrayList<>();
    DeletionBounds bounds = registerState().bounds();
    long bytes = 0;
    try (View view = machine.engine().view();
        Cursor pairs = view.scan(EngineKeys.data(range), direction)) {
      while (pairs.hasNext()) {
        if (rows.size() >= rowsMax || bytes >= bytesMax) {
          return RegisterPage.firstOf(range, direction, rows);
        }
        KeyValue pair = pairs.next();
        RegisterValue value = RegisterValue.decode(pair.value());
        if (!value.isForgotten(bounds)) {
          var row = new RegisterPage.Row(EngineKeys.userKeyOf(pair.key()), value);
          rows.add(row);
          bytes += row.bytes();
        }
      }
    }
    return new RegisterPage(range, rows);
  }

  /**
   * Gives the rows of a range in key order, also forgotten deletions that are not removed yet.
   *
   * @param goesOn takes a row, and says whether it wants another one
   * @return false if the range has ended first
   */
  public boolean readStored(KeyRange range, Predicate<RegisterPage.Row> goesOn) {
    try (View view = machine.engine().view();
        Cursor pairs = view.scan(EngineKeys.data(range), Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        byte[] key = EngineKeys.userKeyOf(pair.key());
        if (!goesOn.test(new RegisterPage.Row(key, RegisterValue.decode(pair.value())))) {
          return true;
        }
      }
    }
    return false;
  }

  /** The first keys of a range whose deletions are forgotten, and can be removed. */
  public List<byte[]> forgotten(KeyRange range, int keysMax) {
    DeletionBounds bounds = registerState().bounds();
    List<byte[]> keys = new ArrayList<>();
    try (View view = machine.engine().view();
        Cursor pairs = view.scan(EngineKeys.data(range), Direction.FORWARD)) {
      while (pairs.hasNext() && keys.size() < keysMax) {
        KeyValue pair = pairs.next();
        if (RegisterValue.decode(pair.value()).isForgotten(bounds)) {
          keys.add(EngineKeys.userKeyOf(pair.key()));
        }
      }
    }
    return keys;
  }

  /** Whether the replica has once compared all its keys with a majority. */
  public boolean hasSwept() {
    return registerState().comparedEpoch() > 0;
  }

  private Optional<ShardState> stateIn(long epoch) {
    return machine.shardState().filter(state -> isIn(state, epoch));
  }

  /** Answers of two epochs are never counted together (rule L6). */
  static boolean isIn(ShardState state, long epoch) {
    return state.epoch() == epoch;
  }

  private RegisterState registerState() {
    return RegisterMachine.of(machine).registerState();
  }
}
