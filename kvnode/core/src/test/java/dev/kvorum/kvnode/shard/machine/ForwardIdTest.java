package dev.kvorum.kvnode.shard.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ForwardIdTest {
  private static final ForwardId ID = new ForwardId(1, 2, 3);

  private final Command keyed =
      new Command.Delete(
          new byte[] {'k'}, Condition.ALWAYS, Optional.of(new IdempotencyKey(new byte[] {'i'})));

  private final byte[] plain = CommandCodec.encode(keyed);
  private final byte[] marked = CommandCodec.encode(keyed, ID);

  @Test
  void standsBeforeTheRequestId() {
    assertEquals(
        "81" + "0100000000000000" + "0200000000000000" + "0300000000000000" + "0169" + "01006b",
        HexFormat.of().formatHex(marked, 19, marked.length));
    assertEquals(Optional.of(ID), CommandCodec.forwardIdOf(marked));
    assertEquals(Optional.empty(), CommandCodec.forwardIdOf(plain));
  }

  /** Otherwise a client's repeat counts as another request with the same idempotency key. */
  @Test
  void changesNeitherTheCommandNorItsDigest() {
    assertArrayEquals(plain, CommandCodec.encode(CommandCodec.decode(marked)));
    assertArrayEquals(DedupeRecord.digestOf(plain), DedupeRecord.digestOf(marked));
  }
}
