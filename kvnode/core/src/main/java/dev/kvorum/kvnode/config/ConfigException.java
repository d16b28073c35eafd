package dev.kvorum.kvnode.config;

/** The configuration is invalid; the message names the setting, its source and what is allowed. */
public final class ConfigException extends RuntimeException {
  public ConfigException(String message) {
    super(message);
  }
}
