package dev.kvorum.kvnode.shard.replica;

import java.util.Optional;

/** Wrong code for a mutant: grants a read at once. */
final class GrantedWithoutRound {

  private GrantedWithoutRound() {}

  static void grant(PendingRead read) {
    read.end(new ReadResult.Granted(Optional.empty()));
  }
}
