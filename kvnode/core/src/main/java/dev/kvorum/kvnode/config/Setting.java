package dev.kvorum.kvnode.config;

/**
 * The value that a user has given a setting.
 *
 * @param source where it was set, for error messages
 */
public record Setting(String value, String source) {}
