package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.metrics.RequestKind;
import dev.kvorum.kvnode.shard.machine.command.Command;

/** One operation of a batch. */
sealed interface BatchLine {

  byte[] key();

  Preconditions preconditions();

  default boolean isRead() {
    return this instanceof Get || this instanceof Check;
  }

  default RequestKind kind() {
    return switch (this) {
      case Write write -> RequestKind.of(write.command());
      case Get _, Check _ -> RequestKind.GET;
      case Refused refused -> refused.line().kind();
    };
  }

  /** Of the value that it stores. */
  default int valueBytes() {
    return this instanceof Write(Command.Put put, _) ? put.value().length : 0;
  }

  /** An add needs both rights, as its answer tells the value. */
  default boolean isRefused(Caller caller, String keyspace) {
    if (!(this instanceof Write write)) {
      return caller.isRefused(Right.READ, keyspace, key());
    }
    return caller.isRefused(Right.WRITE, keyspace, key())
        || write.command() instanceof Command.Add && caller.isRefused(Right.READ, keyspace, key());
  }

  /** A put, an add, a touch or a delete. Its command has no request id. */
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
  record Refused(BatchLine line, HttpResponse.Whole response) implements BatchLine {
    @Override
    public byte[] key() {
      return line.key();
    }

    @Override
    public Preconditions preconditions() {
      return line.preconditions();
    }
  }
}
