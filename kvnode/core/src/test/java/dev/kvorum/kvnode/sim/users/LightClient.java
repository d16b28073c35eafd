package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Sends one request of the light user at a time, each just behind a wave of a {@link SimFlood}. */
final class LightClient {

  private final SimContext context;
  private final SimNode node;
  private final SimUser light;
  private final Load load;
  private final SplittableRandom random;
  private final List<Optional<String>> failures = new ArrayList<>();
  private boolean isWaiting;

  LightClient(SimContext context, SimNode node, SimUser light, Load load, SplittableRandom random) {
    this.context = context;
    this.node = node;
    this.light = light;
    this.load = load;
    this.random = random;
  }

  void afterWave() {
    if (!isWaiting) {
      isWaiting = true;
      context.events().after(random.nextLong(2 * MILLI), () -> light.send(node, load, this::ended));
    }
  }

  private void ended(Optional<String> failure) {
    failures.add(failure);
    isWaiting = false;
  }

  Load load() {
    return load;
  }

  /** Each request that has ended, with the reason if it was not served. */
  List<Optional<String>> answers() {
    return List.copyOf(failures);
  }
}
