package dev.kvorum.kvnode.shard.machine.command;

/** Names a write, so that it is applied once however often it is sent. */
public sealed interface RequestId permits IdempotencyKey, WriterRequest {}
