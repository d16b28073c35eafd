package dev.kvorum.kvnode.engine;

/** A key and its value; the arrays must not be changed. */
public record KeyValue(byte[] key, byte[] value) {}
