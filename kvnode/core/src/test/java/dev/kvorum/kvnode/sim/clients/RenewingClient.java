package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.sim.SimContext;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Puts, touches and deletes keys with short TTLs and none. Some values take several versions. */
public record RenewingClient(SimContext context, WriteSender sender, SplittableRandom random) {
  private static final String PREFIX = "renewed";
  private static final int KEYS = 24;

  public static boolean isOwnKey(byte[] key) {
    return new String(key, StandardCharsets.UTF_8).startsWith(PREFIX);
  }

  /** It waits for no answer, so that each shard gets writes while others are down. */
  public void begin() {
    context
        .events()
        .after(
            random.nextLong(60 * MILLI),
            () -> {
              if (context.hasRequests()) {
                sender.write(next(SimClient.bytes(PREFIX + random.nextInt(KEYS))), _ -> {});
                begin();
              }
            });
  }

  private Command.Write next(byte[] key) {
    long ttlMillis = random.nextBoolean() ? 0 : random.nextLong(1, 20L << random.nextInt(7));
    byte[] value = new byte[random.nextInt(16) == 0 ? 300 : 4];
    random.nextBytes(value);
    return switch (random.nextInt(8)) {
      case 0 -> new Command.Delete(key, Condition.ALWAYS, Optional.empty());
      case 1, 2, 3 -> new Command.Touch(key, ttlMillis, Condition.ALWAYS, Optional.empty());
      default ->
          new Command.Put(
              key, value, OptionalLong.of(ttlMillis), Condition.ALWAYS, Optional.empty());
    };
  }
}
