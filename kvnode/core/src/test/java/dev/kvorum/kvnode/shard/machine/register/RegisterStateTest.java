package dev.kvorum.kvnode.shard.machine.register;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterStateTest {

  private record Copy(RegisterState state, long epoch) {}

  /** A replica goes through three purges, and is copied after each of its steps. */
  @Test
  void rule3b_exactlyTheCopiesFromBeforeTheComparisonThatAllowedAPurgeLackItsDeletions() {
    List<Copy> copies = new ArrayList<>();
    RegisterState state = RegisterState.NEW;
    long epoch = 1;
    for (long version = 100; version <= 300; version += 100) {
      state = state.after(new RegisterCommand.Compared(epoch, true, 1));
      copies.add(new Copy(state, epoch));
      state = state.with(new DeletionBounds(version, version - 100));
      copies.add(new Copy(state, ++epoch));
      state = state.after(new RegisterCommand.Compared(epoch, false, 1));
      copies.add(new Copy(state, epoch));
      int firstSound = copies.size();
      state = state.after(new RegisterCommand.Compared(epoch, true, 1));
      copies.add(new Copy(state, epoch));
      state = state.with(new DeletionBounds(version, version));
      copies.add(new Copy(state, ++epoch));
      for (int i = 0; i < copies.size(); i++) {
        Copy copy = copies.get(i);
        assertEquals(
            i < firstSound, copy.state().lacksDeletionsUpTo(version, copy.epoch()), copy::toString);
      }
    }
  }
}
