package dev.kvorum.kvnode.shard.replica;

/** Wrong code for a mutant: proposes a write although a cut holds the writes. */
final class PastTheHold {
  private PastTheHold() {}

  static void take(WriteHold hold, PendingWrite write, long now)
      throws ReflectiveOperationException {
    var proposals = WriteHold.class.getDeclaredField("proposals");
    proposals.setAccessible(true);
    ((Proposals) proposals.get(hold)).take(write, now);
  }
}
