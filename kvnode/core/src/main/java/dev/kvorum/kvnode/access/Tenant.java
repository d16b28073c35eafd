package dev.kvorum.kvnode.access;

/** A user in a keyspace: whom a node counts a request for. */
public record Tenant(String user, String keyspace) {}
