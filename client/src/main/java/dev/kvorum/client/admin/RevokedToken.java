package dev.kvorum.client.admin;

/** The answer to {@code DELETE /admin/tokens/ID}. */
public record RevokedToken(String id, String user) {}
