package dev.kvorum.kvnode.access;

/** What a user may ask of each node in a second; 0 for no limit. */
public record RateLimits(long requestsPerSecond, long bytesPerSecond) {
  public static final RateLimits NONE = new RateLimits(0, 0);
}
