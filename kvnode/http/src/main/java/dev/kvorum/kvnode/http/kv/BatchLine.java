package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.shard.machine.Command;

/** One operation of a batch. */
sealed interface BatchLine {

  byte[] key();

  Preconditions preconditions();

  default Right neededRight() {
    return this instanceof Write ? Right.WRITE : Right.READ;
  }

  /** A put, a touch or a delete. */
  record Write(Command.Write command, Preconditions preconditions) implements BatchLine {
    @Override
    public byte[] key() {
      return command.key();
    }
  }

  record Get(byte[] key, Preconditions preconditions) implements BatchLine {}

  /** Judges a condition and changes nothing. */
  record Check(byte[] key, Preconditions preconditions) implements BatchLine {}

  /** Stands for a line that the user may not carry out. */
  record Refused(byte[] key, Preconditions preconditions, HttpResponse.Whole response)
      implements BatchLine {}
}
